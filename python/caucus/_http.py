"""An HTTP client that still reads the reply if a server has refused a request before its end."""

import contextlib
import http.client
import ssl
import urllib.request
from typing import Any


class _ReadsRefusals(urllib.request.AbstractHTTPHandler):
    """urllib alone reports only the broken connection, and drops the reply that has the reason."""

    def do_open(self, http_class: Any, req: urllib.request.Request, **options: Any) -> http.client.HTTPResponse:
        class Connection(http_class):  # type: ignore[misc]
            def request(self, *args: Any, **keywords: Any) -> None:
                self.connect()
                with contextlib.suppress(ConnectionError, ssl.SSLEOFError):
                    super().request(*args, **keywords)

        return super().do_open(Connection if req.data else http_class, req, **options)


class _HTTP(_ReadsRefusals, urllib.request.HTTPHandler):
    pass


class _HTTPS(_ReadsRefusals, urllib.request.HTTPSHandler):
    pass


def build_opener(proxies: dict[str, str] | None = None) -> urllib.request.OpenerDirector:
    """Return an opener. By default it uses the proxies of the environment."""
    return urllib.request.build_opener(_HTTP, _HTTPS, urllib.request.ProxyHandler(proxies))
