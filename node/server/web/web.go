// Package web serves a node's web page. The files are static: their scripts fetch all data from the node.
package web

import (
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"path"
	"regexp"
)

//go:embed assets
var files embed.FS

// page is the template of index.html. Its data is the command that installs Caucus, which may be empty.
var page = template.Must(template.ParseFS(files, "assets/index.html"))

// Has reports whether name is the path of an embedded file. The page itself is /.
func Has(name string) bool {
	info, err := fs.Stat(files, path.Join("assets", name))
	return name == "/" || err == nil && !info.IsDir()
}

// Handler serves the page and its files.
func Handler() http.Handler {
	server := http.FileServerFS(must(fs.Sub(files, "assets")))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer") // the page's URL may contain the password
		h.Set("Cache-Control", "no-cache")
		if found, ok := resources()[r.URL.Path]; ok {
			found.serve(w, r)
			return
		}
		if !Has(r.URL.Path) { // the file server would list a folder
			http.NotFound(w, r)
			return
		}
		server.ServeHTTP(w, r)
	})
}

func (f resource) serve(w http.ResponseWriter, r *http.Request) {
	h, body := w.Header(), f.plain
	h.Set("Content-Type", f.contentType)
	h.Add("Vary", "Accept-Encoding")
	if r.URL.Query().Get("v") == f.version {
		h.Set("Cache-Control", "max-age=31536000, immutable")
	}
	if AcceptsGzip(r) {
		h.Set("Content-Encoding", "gzip")
		body = f.gzipped
	}
	w.WriteHeader(http.StatusOK) // override the 404 that the router sets for paths without a route
	_, _ = w.Write(body)         // ignore the error: the browser has disconnected
}

var gzipCoding = regexp.MustCompile(`\bgzip\s*(,|$)`)

// AcceptsGzip reports whether the Accept-Encoding header lists gzip without a q-value, as browsers send it.
func AcceptsGzip(r *http.Request) bool {
	return gzipCoding.MatchString(r.Header.Get("Accept-Encoding"))
}
