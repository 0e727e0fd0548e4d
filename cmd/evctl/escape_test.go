package main

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/app/formats"
	"github.com/evctl/evctl/internal/devtools/gittest"
)

// hostile acts on a terminal, on GitHub's runner and on Markdown unless it is escaped.
const hostile = "hx\x1b[2J\u009b\u202e\r\n::error::a ##[error]b @someone <img src=c> [d](e) www.example.org"

// evctlIn runs a command line in a folder and returns both streams as one text.
func evctlIn(t *testing.T, dir string, args ...string) (string, int) {
	var out strings.Builder
	code := run(t.Context(), append([]string{"-C", dir}, args...), strings.NewReader(""), &out, &out)
	return out.String(), code
}

// hostileCode has the text in a table's name and in a directive.
const hostileCode = `package shop

import "database/sql"

//evctl:publish
func publish() {}

func Place(db *sql.DB) {
	db.Exec("INSERT INTO \"INNER\" VALUES (1)")
	publish()
}

//evctl:` + "\x1b[2J\u202e##[error]@someone" + `
func other() {}
`

// hostileRepository has the hostile text in each free-text field, and a breaking change.
func hostileRepository(t *testing.T) string {
	encoded, _ := json.Marshal(hostile)
	quoted := strings.NewReplacer("\u009b", `\u009b`, "\u202e", `\u202e`).Replace(string(encoded))
	fill := strings.NewReplacer("HOSTILE", quoted, "INNER", quoted[1:len(quoted)-1]).Replace
	s := gittest.New(t)
	s.Repo("r")
	s.Commit("r",
		"evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas}\nenvelope: {events: [events.ndjson]}\n",
		"schemas/events/order.paid/subject.yaml", fill("owner: HOSTILE\n"),
		"schemas/events/order.paid/1.json", fill(`{"type":"object","properties":{HOSTILE:{"enum":[HOSTILE]}},"required":[HOSTILE]}`),
		"evctl.exceptions.yaml", fill(`version: 1
exceptions:
  - {id: EX-2026-001, rules: [compat/length-widened], match: {subject: order.paid, path: "/INNER"}, reason: HOSTILE, owner: HOSTILE, filed_at: 2026-01-05, decision: pending}
`))
	s.Commit("r",
		"orders/contract.yaml", fill(`{apiVersion: evctl/v1, kind: Service, metadata: {name: orders, owner: HOSTILE}, spec: {publishes: [{topic: t, events: [order.paid], via: outbox}]}}`),
		"schemas/events/order.sent/1.json", fill(`{"$schema":"https://json-schema.org/draft/2020-12/schema","properties":{HOSTILE:{"unevaluatedItems":false}}}`),
		"named.yaml", "version: 1\nregistry: {name: events, dir: schemas}\nexceptions: {file: \"##[error]\\u202e@someone.yaml\"}\n",
		"faulty.yaml", "version: 1\nregistry: {name: events, dir: schemas}\nexceptions: {file: faulty.exceptions.yaml}\n",
		"faulty.exceptions.yaml", fill("version: HOSTILE\nexceptions: [{id: HOSTILE}]\n"),
		"go.mod", "module shop.example\n\ngo 1.24\n",
		"shop.go", fill(hostileCode),
		"typo/typo.go", fill("package typo\n\nvar _ int = `"+strings.ReplaceAll(hostile, "\n", "")+"`\n"))
	s.Git("r", "switch", "-qc", "change")
	s.Commit("r",
		"schemas/events/order.paid/2.json", fill(`{"type":"object","properties":{HOSTILE:{"enum":[1],"not":{"uniqueItems":true}}}}`),
		"events.ndjson", fill(`{"event_type":HOSTILE,"schema_version":1,HOSTILE:1,"payload":{}}`+"\n"),
		"billing/contract.yaml", fill(`apiVersion: evctl/v1
kind: Service
metadata: {name: billing, owner: HOSTILE}
spec:
  consumes:
  - {topic: orders.events, events: {order.paid: [1]}, reads: ["/INNER"]}
`),
		"broken/contract.yaml", fill("apiVersion: evctl/v1\nkind: Service\nmetadata: {name: HOSTILE}\nspec: {HOSTILE: 1}\n"))
	return s.Path("r")
}

// fingerprint returns that of a compat finding whose message has the hostile text.
func fingerprint(t *testing.T, dir string) string {
	out, _ := evctlIn(t, dir, "check", "--only", "compat", "-v")
	match := regexp.MustCompile(`(?s)someone.*?accept --reason TEXT ([0-9a-f]{12})`).FindStringSubmatch(out)
	if match == nil {
		t.Fatalf("no fingerprint in\n%s", out)
	}
	return match[1]
}

func TestUsersTextStaysText(t *testing.T) {
	t.Setenv("EVCTL_CACHE", "off")
	t.Setenv("GOWORK", "off")
	dir := hostileRepository(t)
	findings := formats.Findings().Names()
	id := fingerprint(t, dir)
	var (
		control  = regexp.MustCompile(`[^\P{Cc}\n\t]|\p{Cf}|##\[`)
		command  = regexp.MustCompile(`(?m)^\s*::.*`)
		own      = regexp.MustCompile(`^::(error|warning|notice) .*title=evctl`)
		codeSpan = regexp.MustCompile("(?s)\\\\`|```.*?```|`[^`\n]*`")
		markup   = regexp.MustCompile(`(@|&#64;)someone|<img|[^\\]\[d\]\(|www\.example`)
	)
	for _, test := range []struct {
		args    []string
		formats []string
	}{
		{[]string{"check", "-v"}, findings},
		{[]string{"check", "--all", "-v"}, []string{"text"}},
		{[]string{"compat", "order.paid@1", "order.paid@2", "-v"}, findings},
		{[]string{"diff", "order.paid@1", "order.paid@2"}, formats.Diff().Names()},
		{[]string{"validate", "events.ndjson", "-v"}, findings},
		{[]string{"contracts", "verify"}, findings},
		{[]string{"consumers", "order.paid", "--file", "order.paid@2"}, []string{"text", "markdown", "json"}},
		{[]string{"rfc", "-v"}, formats.RFC().Names()},
		{[]string{"report"}, formats.Dashboard().Names()},
		{[]string{"registry", "ls"}, nil},
		{[]string{"exceptions", "ls"}, nil},
		{[]string{"lint", "-v"}, findings},
		{[]string{"lint", "--min-confidence", hostile}, nil},
		{[]string{"compat", "--can-i-deploy", "orders", "-v"}, findings},
		{[]string{"compat", "--can-i-deploy", hostile}, nil},
		{[]string{"explain", "--plan", "order.sent"}, nil},
		{[]string{"explain", "--plan", hostile}, nil},
		{[]string{"exceptions", "add", hostile, "--reason", "r", "--owner", "@a"}, nil},
		{[]string{"exceptions", "add", "--renews", hostile, "--reason", "r", "--owner", "@a"}, nil},
		{[]string{"init", "--dry-run"}, nil},
		{[]string{"explain", hostile}, nil},
		{[]string{"consumers", hostile}, nil},
		{[]string{"validate", hostile}, nil},
		{[]string{"compat", hostile, hostile}, nil},
		{[]string{"check", "--against", hostile}, nil},
		{[]string{"check", "--" + hostile}, nil},
		{[]string{"config", "verify", "-c", hostile}, nil},
		{[]string{"exceptions", "decide", hostile, "--deny", "--approver", "@a"}, nil},
		{[]string{hostile}, nil},
		{[]string{"explain", id}, nil},
		{[]string{"exceptions", "add", id, "--reason", hostile, "--owner", hostile, "-c", "named.yaml"}, nil},
		{[]string{"exceptions", "ls", "-c", "named.yaml"}, nil},
		{[]string{"exceptions", "prune", "-c", "faulty.yaml"}, nil},
	} {
		if test.formats == nil {
			test.formats = []string{""}
		}
		shown := false
		for _, format := range test.formats {
			args := test.args
			if format != "" {
				args = append(args, "-f", format)
			}
			out, _ := evctlIn(t, dir, args...)
			shown = shown || strings.Contains(out, "someone")
			if at := control.FindStringIndex(out); at != nil {
				t.Errorf("%q prints %q", args, out[max(0, at[0]-60):at[1]])
			}
			for _, line := range command.FindAllString(out, -1) {
				if format != "github" || !own.MatchString(line) {
					t.Errorf("%q prints the command %q", args, line)
				}
			}
			data := regexp.MustCompile(`(?m)^evctl: .*`).ReplaceAllString(out, "") // messages on stderr are not Markdown
			if live := markup.FindString(codeSpan.ReplaceAllString(data, " ")); format == "markdown" && live != "" {
				t.Errorf("%q prints the markup %q in\n%s", args, live, out)
			}
		}
		if !shown {
			out, _ := evctlIn(t, dir, test.args...)
			t.Errorf("%q does not show the text:\n%s", test.args, out)
		}
	}
}
