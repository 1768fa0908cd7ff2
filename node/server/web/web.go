// Package web serves a node's web page. The files are static: their scripts fetch all data from the node.
package web

import (
	"embed"
	"html/template"
	"io/fs"
	"net/http"
	"path"

	"caucus"
)

//go:embed assets
var files embed.FS

// page is the template of index.html. Its data is the command that installs Caucus, which may be empty.
var page = template.Must(template.ParseFS(files, "assets/index.html"))

// Has reports whether name is the path of an embedded file. The page itself is /.
func Has(name string) bool {
	_, err := fs.Stat(files, path.Join("assets", name))
	return err == nil
}

// Handler serves the page and its files.
func Handler() http.Handler {
	assets, err := fs.Sub(files, "assets")
	if err != nil {
		panic(err) // the folder is part of the program
	}
	server := http.FileServerFS(assets)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", "default-src 'self'; img-src 'self' data:; frame-ancestors 'none'; base-uri 'none'; form-action 'none'")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "no-referrer") // the link has a password
		h.Set("Cache-Control", "no-cache")
		if r.URL.Path == "/" {
			h.Set("Content-Type", "text/html; charset=utf-8")
			w.WriteHeader(http.StatusOK)              // override the 404 that the router sets for paths without a route
			_ = page.Execute(w, caucus.InstallLine()) // ignore the error: the browser has disconnected
			return
		}
		server.ServeHTTP(w, r)
	})
}
