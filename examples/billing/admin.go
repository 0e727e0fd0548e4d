package main

import (
	"net/http"
	"strings"
)

// mountAdmin serves the dead-letter API. The path of the list needs no final slash, and the id
// of a dead letter may have the prefix "dl_".
func mountAdmin(mux *http.ServeMux, admin http.Handler) {
	mux.Handle("GET /v1/admin/dead-letters", admin)
	mux.HandleFunc("/v1/admin/dead-letters/", func(w http.ResponseWriter, r *http.Request) {
		r = r.Clone(r.Context())
		r.URL.Path = strings.Replace(r.URL.Path, "/dead-letters/dl_", "/dead-letters/", 1)
		admin.ServeHTTP(w, r)
	})
}
