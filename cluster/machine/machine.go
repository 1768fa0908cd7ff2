// Package machine abstracts the computer that a node runs on: its network, disk and folders.
//
// A node gets a Machine as an argument, and reaches these only through it. [This] returns the real computer. Package simulation
// makes machines whose network is in memory, so that one test can run a whole team.
package machine

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"os"
	"os/user"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
	"unicode"

	"caucus/cluster/state"
)

// A Network opens the TCP connections of one machine.
type Network interface {
	// Listen opens host:port. Without a host it listens on all addresses, and port 0 is any free one.
	Listen(address string) (net.Listener, error)
	// Dial connects to host:port. It obeys the Timeout and the Control function of the dialer.
	Dial(ctx context.Context, d *net.Dialer, address string) (net.Conn, error)
	// Lookup returns all addresses of a host name.
	Lookup(ctx context.Context, name string) ([]netip.Addr, error)
	// Address returns the address that teammates in the same network can use. It is IPv6 only if the machine has no IPv4
	// address, and loopback if there is no network.
	Address() netip.Addr
	// Has reports whether an address belongs to this machine.
	Has(netip.Addr) bool
}

// A Machine is the computer that a node runs on.
type Machine struct {
	Network
	Proxy     func(*http.Request) (*url.URL, error) // chooses the web proxy for an address that a person has typed; nil: none
	TLS       *tls.Config                           // HTTPS client settings; nil uses the system roots
	Multicast bool                                  // teammates in the same network can be found with mDNS

	Home string     // the folder in which Caucus keeps its files; empty if there is none
	Disk state.Disk // writes the files in which a node saves its state; tests can make it fail

	// Roaming is Windows' %AppData% folder, which may be copied to a server. Local is %LocalAppData%, which stays on the
	// machine. Both are empty on other systems.
	Roaming, Local string

	Owner       string // name of the computer's user
	InContainer bool   // the program runs in a container, so only other containers can reach its address

	// Tap, if set, returns a writer for each session with another node. The writer gets a copy of all outgoing bytes before
	// encryption, so tests can check that no private data is sent.
	Tap func() io.Writer
}

// This returns the computer that the program runs on.
func This() *Machine {
	m := &Machine{
		Network: system{}, Proxy: http.ProxyFromEnvironment, Multicast: true,
		Home: home(), Disk: state.Replace,
		Owner: owner(), InContainer: inContainer(),
	}
	if runtime.GOOS == "windows" {
		m.Roaming, m.Local = os.Getenv("AppData"), os.Getenv("LocalAppData")
	}
	return m
}

// NonRoaming maps a path under m.Roaming to the same relative path under m.Local. It returns any other path as it is.
func (m *Machine) NonRoaming(path string) string {
	inside, err := filepath.Rel(m.Roaming, path)
	if m.Roaming == "" || m.Local == "" || err != nil || !filepath.IsLocal(inside) {
		return path
	}
	return filepath.Join(m.Local, inside)
}

// OrThis returns m, or This if m is nil.
func (m *Machine) OrThis() *Machine {
	if m == nil {
		return This()
	}
	return m
}

// Folder returns the path of a folder in Home.
func (m *Machine) Folder(name string) (string, error) {
	if m.Home == "" {
		return "", errors.New("no state directory: this user has no home directory; set CAUCUS_STATE_DIR")
	}
	return filepath.Join(m.Home, name), nil
}

// DialWith returns a function that connects with the settings of d, as http.Transport wants it.
func (m *Machine) DialWith(d *net.Dialer) func(ctx context.Context, network, address string) (net.Conn, error) {
	return func(ctx context.Context, _, address string) (net.Conn, error) { return m.Dial(ctx, d, address) }
}

// Transport returns an HTTP transport that uses the machine's web proxy. Use it only for addresses that the user typed.
func (m *Machine) Transport(d *net.Dialer) *http.Transport {
	return &http.Transport{
		Proxy: m.Proxy, DialContext: m.DialWith(d), TLSClientConfig: m.TLS,
		TLSHandshakeTimeout: 5 * time.Second, IdleConnTimeout: 30 * time.Second,
	}
}

// Listens reports whether any program accepts connections at host:port.
func (m *Machine) Listens(address string, timeout time.Duration) bool {
	conn, err := m.Dial(context.Background(), &net.Dialer{Timeout: timeout}, address)
	if err == nil {
		conn.Close()
	}
	return err == nil
}

// IsLocal reports whether a URL leads to this machine.
func (m *Machine) IsLocal(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}
	ip, err := netip.ParseAddr(u.Hostname())
	if err != nil {
		return u.Hostname() == "localhost"
	}
	return ip.IsLoopback() || m.Has(ip)
}

// Same reports whether two URLs lead to the same node. All local addresses and "localhost" count as one host.
func (m *Machine) Same(a, b string) bool {
	x, errX := url.Parse(a)
	y, errY := url.Parse(b)
	return a == b || errX == nil && errY == nil && x.Port() == y.Port() && m.IsLocal(a) && m.IsLocal(b)
}

// home returns $CAUCUS_STATE_DIR if set, or the folder "caucus" in the user's configuration folder, or "".
func home() string {
	if dir := os.Getenv("CAUCUS_STATE_DIR"); dir != "" {
		dir, _ = filepath.Abs(dir) // an error leaves dir empty, which means no home folder
		return dir
	}
	dir, err := os.UserConfigDir()
	if err != nil {
		return ""
	}
	return filepath.Join(dir, "caucus")
}

// sharedUsers are generic account names that do not identify a person.
var sharedUsers = []string{"", "root", "user", "admin", "administrator", "student", "ubuntu", "jovyan"}

// owner returns the current user's name, or the host name if the user's name is generic.
func owner() string {
	name := ""
	if u, err := user.Current(); err == nil {
		name = u.Username[strings.LastIndex(u.Username, `\`)+1:] // strip the DOMAIN\ prefix on Windows
	}
	if slices.Contains(sharedUsers, strings.ToLower(name)) {
		name, _ = os.Hostname()
	}
	name, _, _ = strings.Cut(name, ".") // "laptop.local" becomes "laptop"
	letters := []rune(name)
	for i, r := range letters {
		if !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			letters[i] = '-'
		}
	}
	return strings.Trim(string(letters[:min(len(letters), 20)]), "-")
}

// inContainer reports whether this program runs in a container, for instance in Docker, or in a notebook
// on somebody else's machine.
func inContainer() bool {
	return state.Exists("/.dockerenv") || state.Exists("/run/.containerenv") ||
		os.Getenv("KUBERNETES_SERVICE_HOST") != "" || os.Getenv("COLAB_RELEASE_TAG") != ""
}
