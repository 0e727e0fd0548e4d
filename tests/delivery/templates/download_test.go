package templates

import (
	"net/http"
	"net/http/httptest"
	"os"
	"runtime"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/internal/installer"
)

func TestTheInstallerTakesOnlyAVerifiedDownload(t *testing.T) {
	const release = "evctl_1.2.3_" + runtime.GOOS + "_" + runtime.GOARCH
	for name, c := range map[string]struct {
		change, want    string
		installs, stops bool
	}{
		"tag":              {installs: true},
		"commit":           {change: "EVCTL_PIN=ABCDEF0123", installs: true},
		"path":             {change: "EVCTL_DOWNLOAD_URL=$PWD/ EVCTL_DOWNLOAD_TOKEN=", installs: true},
		"CRLF":             {change: `printf '%s\r\n' "$(cat checksums.txt)" >list; mv list checksums.txt`, installs: true},
		"other commit":     {change: "EVCTL_PIN=1234567890", want: "is not the pinned evctl", stops: true},
		"other tag":        {change: "EVCTL_PIN=v9.9.9", want: "404", stops: true},
		"no list":          {change: "rm checksums.txt", want: "404", stops: true},
		"empty list":       {change: ": >checksums.txt", want: "lists none", stops: true},
		"wrong checksum":   {change: "echo >>$NAME.tar.gz; EVCTL_DOWNLOAD_OPTIONAL=true", want: "the checksum of", stops: true},
		"refused token":    {change: "EVCTL_DOWNLOAD_TOKEN=old-secret", want: "401", stops: true},
		"refused password": {change: "EVCTL_DOWNLOAD_TOKEN= EVCTL_DOWNLOAD_URL=http://u:secret@${EVCTL_DOWNLOAD_URL#*//}?secret", want: "401", stops: true},
		"optional":         {change: "rm checksums.txt; EVCTL_DOWNLOAD_OPTIONAL=true", want: "404"},
	} {
		t.Run(name, func(t *testing.T) {
			s := &server{Sandbox: gittest.New(t), t: t}
			s.program("work/"+release, "evctl", "echo evctl v1.2.3 abcdef0123")
			host := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Header.Get("Authorization") != "Bearer secret" {
					w.WriteHeader(http.StatusUnauthorized)
					return
				}
				http.ServeFile(w, r, s.Path("work", r.URL.Path))
			}))
			defer host.Close()
			v := variables{"PATH": s.image(need(t, "curl")), "NAME": release, "no_proxy": "*",
				"EVCTL_PIN": "v1.2.3", "EVCTL_DOWNLOAD_URL": host.URL, "EVCTL_DOWNLOAD_TOKEN": "secret"}
			s.script(v, "tar -czf $NAME.tar.gz $NAME; sha256sum $NAME.tar.gz >checksums.txt")

			log, code := s.script(v, installer.Function()+"\n"+c.change+"\ninstall_evctl cache bin none")
			if (code != 0) != c.stops || !strings.Contains(log, c.want) || strings.Contains(log, "secret") || c.stops && !strings.Contains(log, host.URL) {
				t.Errorf("exit code %d\n%s", code, log)
			}
			for _, file := range []string{"bin/evctl", "cache/evctl"} {
				if _, err := os.Stat(s.Path("work", file)); (err == nil) != c.installs {
					t.Errorf("want %s: %t, got %v", file, c.installs, err)
				}
			}
		})
	}
}
