package probe

import (
	"os/exec"
	"strings"
	"testing"
)

func scopeWith(value string) scope {
	return scope{values: map[string]string{"fixture.v": value}, getenv: func(string) string { return "" }, secrets: newRedactor()}
}

func TestBadTemplatesAreRefused(t *testing.T) {
	const base = "http://127.0.0.1:1/"
	for want, request := range map[string]Request{
		"only in the path":    {URL: "http://127.0.0.{{seq}}/"},
		"holds a credential":  {URL: "http://a:b@127.0.0.1/"},
		"unknown placeholder": {URL: base, Body: "{{x}}"},
		"closing":             {URL: base, Body: "{{ref"},
		"lower first":         {URL: base, Body: "{{int 2 1}}"},
		"no earlier setup":    {URL: base + "{{fixture.id}}"},
		"line break":          {URL: base, Header: map[string]string{"A": "b\r\nC: d"}},
		"itself":              {URL: base, Header: map[string]string{"host": "b"}},
	} {
		if _, err := NewPlan(Config{Operations: []Operation{{Request: request}}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestSQLValuesAreParameters(t *testing.T) {
	query, args, err := scopeWith("'; --").query("SELECT count(*) FROM t WHERE a = '{{fixture.v}}' AND b = {{fixture.v}} AND c = 'x'")
	if err != nil || query != "SELECT count(*) FROM t WHERE a = $1 AND b = $2 AND c = 'x'" || len(args) != 2 || args[0] != "'; --" {
		t.Errorf("%s %v %v", query, args, err)
	}
	if _, _, err := scopeWith("").query("SELECT 'a-{{fixture.v}}'"); err == nil {
		t.Error("a placeholder inside a string was accepted")
	}
}

func TestCurlPassesBodiesThroughTheShell(t *testing.T) {
	if _, err := exec.LookPath("sh"); err != nil {
		t.Skip("needs sh")
	}
	u, _ := parseURL("http://127.0.0.1:1/")
	for _, body := range []string{"it's $(echo a) `echo b` \\n s3cret", "{\n\t\"é\": \"\\n%s' s3cret\"\n}\n"} {
		r := newRedactor()
		r.add("s3cret", "TOKEN")
		line := r.curl([]*exchange{{request: message{method: "POST", url: u, body: body}}})
		const printBody = `TOKEN=s3cret; curl() { for a; do :; done; if [ "$a" = @- ]; then cat; else printf %s "$a"; fi; }; `
		got, err := exec.Command("sh", "-c", printBody+line).Output()
		if err != nil || string(got) != body || strings.Contains(line, "\n") || strings.Contains(line, "s3cret") {
			t.Errorf("%s: got %q, %v", line, got, err)
		}
	}
}

func FuzzCapturedValuesKeepTheStructure(f *testing.F) {
	for _, value := range []string{"a", "..", "../b", "a?b#c", "@other.invalid", "a\r\nB: c", `","x":"`, "{{ref}}", "%2e%2e"} {
		f.Add(value)
	}
	f.Fuzz(func(t *testing.T, value string) {
		s := scopeWith(value)
		_, _ = s.render(Request{URL: value, Body: value}) // must not panic
		m, err := s.render(Request{URL: "http://127.0.0.1:1/a/{{fixture.v}}/b?q={{fixture.v}}", Body: `{"v":"{{fixture.v}}"}`})
		if err != nil {
			return
		}
		members, _ := decode([]byte(m.body)).(map[string]any)
		if m.url.Host != "127.0.0.1:1" || strings.Count(m.url.EscapedPath(), "/") != 3 || m.url.Query().Get("q") != value || len(members) != 1 {
			t.Errorf("%q gave %s %s", value, m.url, m.body)
		}
	})
}
