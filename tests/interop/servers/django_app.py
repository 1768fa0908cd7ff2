"""Django, with a login and CSRF protection. The form saves its result in the session, and redirects to a page."""
from typing import Any

from django.conf import settings
from django.core.management import execute_from_command_line
from django.http import HttpResponse, HttpResponseRedirect
from django.template import Engine, RequestContext
from django.urls import path

import loans

mixed = loans.fit()
PAGE = """<!doctype html><title>Loans</title>
<form method="post" action="/apply/">{% csrf_token %}<button>Apply</button></form>
{% if decision %}<p class="alert">Your loan is {{ decision }}</p>{% endif %}"""


def page(request: Any) -> Any:
    context = RequestContext(request, {"decision": request.session.get("decision")})
    return HttpResponse(Engine().from_string(PAGE).render(context))


def log_in(request: Any) -> Any:
    request.session["user"] = "owner"
    return page(request)


def apply(request: Any) -> Any:
    if "user" in request.session:
        label = mixed.predict(loans.from_form(request.POST))[0]
        request.session["decision"] = {"yes": "approved", "no": "not approved"}[label]
    return HttpResponseRedirect("/")


settings.configure(
    ALLOWED_HOSTS=["127.0.0.1"],
    MIDDLEWARE=["django.contrib.sessions.middleware.SessionMiddleware", "django.middleware.csrf.CsrfViewMiddleware"],
    ROOT_URLCONF=__name__,
    SECRET_KEY="only for this test",
    SESSION_ENGINE="django.contrib.sessions.backends.cache",
)
urlpatterns = [path("", page), path("login/", log_in), path("apply/", apply)]
execute_from_command_line(["django", "runserver", "--noreload", str(loans.port())])
