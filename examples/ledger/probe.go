package main

import (
	"net/http"
	"os"
	"time"
)

// stallForProbe keeps a request in progress until evctl probe has sent its duplicate.
// Only a test environment sets ALLOW_STALL.
func stallForProbe(r *http.Request) {
	if r.Header.Get("X-Stall") != "" && os.Getenv("ALLOW_STALL") == "true" {
		time.Sleep(500 * time.Millisecond)
	}
}
