package server_test

import (
	"bytes"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/registry/server"
)

func TestAuditLogSaysWhatChanged(t *testing.T) {
	var log bytes.Buffer
	s, err := server.Open(t.Context(), server.Options{Store: t.TempDir(), Decider: compat.New(), Audit: &log})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const number, text = `{"schema":"\"int\""}`, `{"schema":"\"string\""}`
	for _, c := range [][4]string{
		{"POST", "/subjects/a/versions", number, `"subject":"a","version":1,"id":1,"status":200`},
		{"POST", "/subjects/a/versions", text, `"subject":"a","status":409`},
		{"POST", "/subjects/a/versions?force=TRUE", text, `"force":true,"subject":"a","version":2,"id":2,"status":200`},
		{"DELETE", "/subjects/a/versions/latest", "", `"subject":"a","version":2,"id":2,"status":200`},
		{"DELETE", "/subjects/a/versions/2?permanent=true", "", `"permanent":true,"subject":"a","version":2,"id":2,"status":200`},
		{"DELETE", "/subjects/a", "", `"subject":"a","versions":[1],"status":200`},
		{"PUT", "/config", `{"compatibility":"none"}`, `"setting":{"compatibilityLevel":"NONE"},"status":200`},
		{"PUT", "/config/a", `{"compatibility":"FULL"}`, `"subject":"a","setting":{"compatibilityLevel":"FULL"},"status":200`},
		{"DELETE", "/config/a", "", `"subject":"a","setting":{"compatibilityLevel":"NONE"},"status":200`},
		{"PUT", "/config/c", `{"compatibilityGroup":"` + strings.Repeat("x", 5000) + `","compatibility":"NONE"}`, `xxx","compatibilityLevel":"NONE"},"status":200`},
		{"PUT", "/mode/b?force=true", `{"mode":"IMPORT"}`, `"force":true,"subject":"b","setting":{"mode":"IMPORT"},"status":200`},
		{"POST", "/subjects/b/versions", `{"schema":"\"long\"","id":70,"version":7}`, `"subject":"b","version":7,"id":70,"imported":true,"status":200`},
		{"DELETE", "/mode/b", "", `"subject":"b","setting":{"mode":"READWRITE"},"status":200`},
		{"PUT", "/mode", `{"mode":"READONLY_OVERRIDE"}`, `"setting":{"mode":"READONLY_OVERRIDE"},"status":200`},
		{"PUT", "/mode/d", `{"mode":"IMPORT"}`, `"subject":"d","setting":{"mode":"IMPORT"},"status":200`},
	} {
		log.Reset()
		r := httptest.NewRequest(c[0], "http://localhost"+c[1], strings.NewReader(c[2]))
		r.Header.Set("Content-Type", "application/json")
		s.ServeHTTP(httptest.NewRecorder(), r)
		details := regexp.MustCompile(`"path":"[^"]*",(.*),"outcome"`).FindStringSubmatch(log.String())
		if details == nil || !strings.HasSuffix(details[1], c[3]) || log.Len() > 2000 {
			t.Errorf("%s %s:\ngot  %swant %s", c[0], c[1], &log, c[3])
		}
	}
}
