package reach

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"runtime"
	"strings"
	"syscall"
	"unicode"

	"caucus/cluster/machine"
)

// IsTunnel reports whether a node's URL is that of a tunnel or a proxy. Nodes themselves serve only plain HTTP.
func IsTunnel(url string) bool { return strings.HasPrefix(url, "https://") }

var ngrokCode = regexp.MustCompile(`(?i)err_ngrok_\d{1,9}`)

// TunnelProblem explains an error reply from ngrok itself. It returns "" for any other reply. The first few hundred bytes
// of the body are enough.
func TunnelProblem(header http.Header, body []byte) string {
	code := ngrokError(header, body)
	switch code {
	case "":
		return ""
	case "err_ngrok_107":
		return "ngrok's token is not valid. Copy yours from https://dashboard.ngrok.com, and run: ngrok config add-authtoken TOKEN"
	case "err_ngrok_120", "err_ngrok_121": // without and with an account
		return "this version of ngrok is too old. Run: ngrok update"
	case "err_ngrok_334":
		return "another ngrok agent already uses this account's domain. Stop that one, or start with --tunnel srv.us"
	case "err_ngrok_725", "err_ngrok_726", "err_ngrok_727", "err_ngrok_728", "err_ngrok_731": // on bytes, requests and connections
		return "the ngrok account has reached its monthly limit; its owner can use another tunnel, and send the new join link"
	case "err_ngrok_3200":
		return "the ngrok tunnel is offline; its owner must start ngrok again, and may get a new URL"
	case "err_ngrok_4018":
		return "ngrok needs an account. Get a token at https://dashboard.ngrok.com/signup, and run: ngrok config add-authtoken TOKEN"
	case "err_ngrok_8012":
		return "the ngrok tunnel works, but the program behind it is not running"
	}
	return "ngrok reports an error: https://ngrok.com/docs/errors/" + code
}

// Check requests /healthz at a tunnel's URL. It returns "" if a node answers, or a description of the problem.
func Check(ctx context.Context, m *machine.Machine, url string) string {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/healthz", nil)
	if err != nil {
		return err.Error()
	}
	req.Header.Set("Ngrok-Skip-Browser-Warning", "1")
	client := newClient(m)
	defer client.CloseIdleConnections()
	resp, err := client.Do(req)
	if err != nil {
		return NetworkProblem(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(io.LimitReader(resp.Body, 1<<10))
	if problem := TunnelProblem(resp.Header, body); problem != "" || resp.StatusCode == http.StatusOK {
		return problem
	}
	return fmt.Sprintf("HTTP %d %s", resp.StatusCode, http.StatusText(resp.StatusCode))
}

// NetworkProblem says in plain words why a call failed.
func NetworkProblem(err error) string {
	var dns *net.DNSError
	switch {
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), os.IsTimeout(err):
		return "timed out"
	case errors.As(err, &dns) && dns.IsNotFound:
		return fmt.Sprintf("unknown host %s", dns.Name)
	case errors.Is(err, syscall.ECONNREFUSED), errors.Is(err, syscall.Errno(10061)): // 10061 is WSAECONNREFUSED on Windows
		return "no program listens at this address"
	case errors.Is(err, syscall.EHOSTUNREACH) && runtime.GOOS == "darwin": // macOS 15 added the Local Network permission
		return "host unreachable, or macOS blocks your terminal or editor from the local network. " +
			"See System Settings, Privacy & Security, Local Network"
	case errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return "host unreachable"
	case errors.Is(err, http.ErrSchemeMismatch):
		return "the URL must start with http://, not https://"
	}
	// Unwrap the error: url.Error repeats the whole URL, which may contain feature values.
	if inURL, ok := errors.AsType[*url.Error](err); ok {
		err = inURL.Err
	}
	if inCall, ok := errors.AsType[*net.OpError](err); ok {
		err = inCall.Err
	}
	return Printable(err.Error(), 300) // the error may quote untrusted text from the other side
}

// Printable removes unprintable characters from untrusted text, and truncates it to limit bytes.
func Printable(s string, limit int) string {
	s = strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return -1
	}, s)
	return strings.ToValidUTF8(s[:min(len(s), limit)], "")
}

// IsRateLimit reports whether an error reply from ngrok itself says that the tunnel gets too many requests or connections.
func IsRateLimit(header http.Header, body []byte) bool {
	switch ngrokError(header, body) {
	case "err_ngrok_702", "err_ngrok_703", "err_ngrok_715", "err_ngrok_734":
		return true
	}
	return false
}

// ngrokError returns the code in an error reply from ngrok, in lower case, or "".
func ngrokError(header http.Header, body []byte) string {
	return strings.ToLower(cmp.Or(ngrokCode.FindString(header.Get("Ngrok-Error-Code")), string(ngrokCode.Find(body))))
}
