package reach

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"caucus/cluster/machine"
)

// ErrPortal is the likely cause if somebody else answers in the place of a remote node.
var ErrPortal = errors.New("This network may have a sign-in page (captive portal): open any website in a browser, and sign in. " +
	"Otherwise, check the link")

// PortalError takes the outcome of a request to the node at url. It returns an error that wraps ErrPortal if that looks
// like a captive portal, and otherwise nil. reply may be nil.
func PortalError(m *machine.Machine, url string, reply *http.Response, err error) error {
	symptom := portalSymptom(reply, err)
	if symptom == "" || m.IsLocal(url) {
		return nil
	}
	return fmt.Errorf("no node responds at %s: %s. %w", url, symptom, ErrPortal)
}

func portalSymptom(reply *http.Response, err error) string {
	if invalid, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		return "its certificate is not valid (" + Printable(invalid.Err.Error(), 300) + ")"
	}
	if reply == nil {
		return ""
	}
	status := reply.StatusCode
	isPage := strings.HasPrefix(reply.Header.Get("Content-Type"), "text/html")
	switch {
	case status/100 == 3:
		return "the reply is a redirect"
	case status == http.StatusNetworkAuthenticationRequired:
		return "the network asks for authentication"
	case isPage && (status == http.StatusOK || status == http.StatusForbidden): // a proxy's error pages have other codes
		return "the reply is a web page"
	}
	return ""
}
