package password

import (
	"fmt"
	"path"
	"strings"
	"testing"
)

func TestAddressesWithoutAPassword(t *testing.T) {
	for _, text := range []string{"https://host:8081/a", "https://host/@scope/list", "events:order.paid@3", "HEAD~2:a/b@2.json", "postgres://ci@host:5432/db"} {
		if InURL(text) || Hide(text, []string{text}) != text {
			t.Errorf("%s is taken to hold a password", text)
		}
	}
}

func TestMisread(t *testing.T) {
	for address, want := range map[string]bool{
		"postgres://ci:p@ss@host/db": false, "postgres://host:5432/db?user=ci@corp": false,
		"postgres://ci:12/34@host/db": true, "postgres://ci:p@ss#x@host/db": true, "postgres://ci:12?x@host/db": true,
	} {
		if Misread(address) != want {
			t.Errorf("Misread(%s) is not %v", address, want)
		}
	}
}

func TestEscapeAt(t *testing.T) {
	for address, want := range map[string]string{
		"postgres://ci:pass@host/db":     "postgres://ci:pass@host/db",
		"postgresql://ci@corp:p@ss@host": "postgresql://ci%40corp:p%40ss@host",
		"postgres://host?password=p@ss":  "postgres://host?password=p%40ss",
		"user=ci@corp password=a://p@ss": "user=ci@corp password=a://p@ss",
	} {
		if got := EscapeAt(address); got != want {
			t.Errorf("EscapeAt(%s) is %s, want %s", address, got, want)
		}
	}
}

func FuzzHide(f *testing.F) {
	for _, middle := range []string{"", "#", "//", " ", "@", `"`, "%z", ":/", "\n"} {
		f.Add(middle)
	}
	f.Fuzz(func(t *testing.T, middle string) {
		address := "https://ci:plum" + middle + "tree@host/list"
		if strings.Contains(middle, "..") {
			t.Skip("cleaning removes the start of the password")
		}
		if got := Hide(fmt.Sprintf("%s %q %s", address, address, path.Clean(address)), []string{address}); strings.Contains(got, "plum") || strings.Contains(got, "tree") {
			t.Error(got)
		}
	})
}
