package web

import (
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"fmt"
	"path"
	"sync"

	esbuild "github.com/evanw/esbuild/pkg/api"

	"caucus"
)

// A resource is one of the few files that a browser loads.
type resource struct {
	contentType    string
	plain, gzipped []byte
	version        string // hash of the content
}

func newResource(contentType string, content []byte) resource {
	var gzipped bytes.Buffer
	z := gzip.NewWriter(&gzipped)
	_, _ = z.Write(content) // writing to a buffer cannot fail
	_ = z.Close()
	return resource{contentType + "; charset=utf-8", content, gzipped.Bytes(), fmt.Sprintf("%.6x", sha256.Sum256(content))}
}

// resources returns the page and the files that it links to, by URL path. They are built at the first request, so
// contributors need no build step. Each link includes a hash of its file (?v=...), so browsers can cache the file forever.
var resources = sync.OnceValue(func() map[string]resource {
	all := map[string]resource{
		"/page.js":  newResource("text/javascript", bundle("page.js")),
		"/page.css": newResource("text/css", bundle("page.css")),
		"/theme.js": newResource("text/javascript", must(files.ReadFile("assets/theme.js"))),
		"/icon.svg": newResource("image/svg+xml", must(files.ReadFile("assets/icon.svg"))),
	}
	var filled bytes.Buffer
	if err := page.Execute(&filled, caucus.InstallLine()); err != nil {
		panic(err)
	}
	html := filled.Bytes()
	for name, r := range all {
		html = bytes.ReplaceAll(html, fmt.Appendf(nil, `"%s"`, name[1:]), fmt.Appendf(nil, `"%s?v=%s"`, name[1:], r.version))
	}
	all["/"] = newResource("text/html", html)
	return all
})

// bundle joins a script or style sheet with all that it imports. It panics at a syntax error.
func bundle(name string) []byte {
	result := esbuild.Build(esbuild.BuildOptions{
		EntryPoints: []string{name}, Bundle: true, Format: esbuild.FormatESModule,
		MinifyWhitespace: true, MinifyIdentifiers: true, // each phone of a class loads these through the tunnel
		Plugins: []esbuild.Plugin{{Name: "assets", Setup: readEmbedded}},
	})
	if len(result.Errors) > 0 {
		panic(fmt.Sprint(esbuild.FormatMessages(result.Errors, esbuild.FormatMessagesOptions{})))
	}
	return result.OutputFiles[0].Contents
}

// readEmbedded makes esbuild read the embedded files instead of the disk.
func readEmbedded(build esbuild.PluginBuild) {
	build.OnResolve(esbuild.OnResolveOptions{Filter: ".*"}, func(file esbuild.OnResolveArgs) (esbuild.OnResolveResult, error) {
		return esbuild.OnResolveResult{Path: path.Join(path.Dir(file.Importer), file.Path), Namespace: "assets"}, nil
	})
	build.OnLoad(esbuild.OnLoadOptions{Filter: ".*"}, func(file esbuild.OnLoadArgs) (esbuild.OnLoadResult, error) {
		text, err := files.ReadFile("assets/" + file.Path)
		return esbuild.OnLoadResult{Contents: new(string(text)), Loader: esbuild.LoaderDefault}, err
	})
}

// must returns value, or panics if err is set. Use it only to read embedded files, where an error is a programming mistake.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
