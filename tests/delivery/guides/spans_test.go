package guides

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// spansRun runs the command lines in the code spans of the guides, in a small repository.
// Findings are no failure here; a usage error is.
func spansRun(t *testing.T, evctl string, help manual) {
	// The commands that stay on this machine, with what each needs besides its flags.
	operands := map[string]string{
		"bundle": "", "check": "", "explain": "", "lint": "", "pavedroad sql": "", "report": "", "rfc": "", "schema": "",
		"compat": "order.paid@1 order.paid@1", "diff": "order.paid@1 order.paid@1", "consumers": "", "validate": "-",
		"registry serve": "--listen 127.0.0.1:0 --timeout 1s",
	}
	// Not run: a command alone, a placeholder, and an address, which has a colon.
	literal, placeholder := regexp.MustCompile(`^[\w ./=,@-]+$`), regexp.MustCompile(`\b(N|REF|BRANCH|TAG|COMMIT|FILE|DIR|FORMAT|NAME|RULE|SUBJECT|URL|TOPIC)\b`)
	// A sentence may name a flag without its value, or without the flag that it needs.
	partial := regexp.MustCompile(`flag needs an argument|requires --`)
	s := newStage(t, evctl)
	write(t, s.dir+"/go.mod", "module example.com/shop\ngo 1.26\n")
	write(t, s.dir+"/internal/orders/orders.go", "package orders\n")
	write(t, s.dir+"/contract.yaml", contractHead+"spec: {}\n")
	s.run(0, "git init -q -b main && evctl registry new order.paid && git add . && git commit -qm Start && git update-ref refs/remotes/origin/release-2 HEAD")
	done := map[string]bool{}
	for _, p := range guides(t) {
		for _, c := range help.calls(p) {
			rest, runs := operands[c.command]
			line := strings.Join([]string{"evctl", c.command, rest, c.args}, " ")
			if !runs || done[line] || !literal.MatchString(c.args) || placeholder.MatchString(c.args) {
				continue
			}
			done[line] = true
			if out, code := s.execute(line); code == 2 && !partial.MatchString(out) {
				t.Errorf("%s: %s is a usage error\n%s", p.name, line, out)
			}
		}
	}
	if len(done) == 0 {
		t.Error("no span was run")
	}
}

type call struct{ command, args string }

// calls returns the command lines in the spans of a page, up to a pipe. A span of flags with
// values belongs to the last command before it that has these flags, or else to one that the page runs.
func (m manual) calls(p page) []call {
	var list []call
	for _, b := range p.blocks {
		for _, found := range regexp.MustCompile(`(?m)^\$ evctl (.*)`).FindAllStringSubmatch(b.text, -1) {
			command, _, _ := m.split(strings.Fields(found[1]))
			list = append(list, call{command: command})
		}
	}
	for _, span := range p.spans() {
		span, _, _ = strings.Cut(strings.ReplaceAll(span, `\|`, "|"), " | ")
		if line, ok := strings.CutPrefix(span, "evctl "); ok {
			command, args, _ := m.split(strings.Fields(line))
			list = append(list, call{command, strings.Join(args, " ")})
		} else if regexp.MustCompile(`^--?[a-z][a-z-]*[ =]`).MatchString(span) {
			for _, earlier := range slices.Backward(list) {
				if m.unknownFlag(earlier.command, span) == "" {
					list = append(list, call{earlier.command, span})
					break
				}
			}
		}
	}
	return list
}
