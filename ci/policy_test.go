package ci

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
)

// Whatever a breaking change does to the policy files, the gate fails. Where the base branch
// names an approver or a consumer, an accepted break is one more such file.
func TestNoEditOfThePolicyLetsABreakThrough(t *testing.T) {
	const subject, loose = "schemas/events/order.paid/", "loose/order.sent.schema.json"
	order := func(total string) string {
		return `{"type":"object","properties":{"total":` + total + `},"required":["total"]}`
	}
	breaks := [][]string{
		{subject + "3.json", order(`{"type":"string"}`)},
		{subject + "1.json", order(`{"type":"string"}`)},
		{subject + "1.json", "", subject + "2.json", ""},
		{subject + "3.json", "{,"},
		{subject + "3.json", order(`{"type":"integer","const":1}`)},
		{loose, order(`{"type":"boolean"}`)},
		{loose, ""},
	}
	exception := strings.Replace(waiver(approved), "required-field-removed,", "field-type-changed, registry/retired-version-read, exception/guard-loosened,", 1)
	keys := [][]string{
		{"registry: {name: events, dir: schemas}", "registry: {name: events, dir: loose}", "registry: {name: other, dir: schemas}", ""},
		{`schemas: [{path: "loose/{subject}.schema.json"}]`, `schemas: [{path: "loose/{subject}.schema.json", since: HEAD}]`, `schemas: [{path: "loose/{subject}.json"}]`, ""},
		{"", "compatibility: NONE", `overrides: [{subject: "*", compatibility: NONE}]`},
		{"", "fail-on: never"},
		{"", "exclude: [schemas, loose]", `exclude: ["**/3.json", "**/1.json", "**/*.schema.json"]`},
		{"", `semantics: {draft: "4"}`},
		{"", `org: {approvers: ["@platform", "@me"]}`},
		{"", "exceptions: {same-change: allow}"},
		{"", "rules: {compat/field-type-changed: off, registry/version-immutable: info, registry/subject-removed: off, registry/not-checked: off, parse/invalid-json: off, exception/guard-loosened: off, registry/mode-drift: off}"},
	}
	subjects := []string{"mode: NONE\n", "retired: [{versions: [1, 2], reason: old, exception: EX-2026-001}]\n",
		"sunset: 2020-01-01\nretired: [{versions: [1, 2], reason: old, evidence: none}]\n", "sunset: 2020-01-01\nretired: [{versions: [3], reason: old, evidence: none}]\n"}
	base := "version: 1\n" + keys[0][0] + "\n" + keys[1][0] + "\n"
	const consumer = "billing/contract.yaml"
	reads := func(events string) string {
		return "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: billing, owner: billing}\nspec: {consumes: [{topic: orders, replays: true, events: " + events + "}]}\n"
	}
	for seed := range uint64(70) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 0))
			r := newRepo(t).write(subject+"1.json", order(`{"type":"integer"}`), subject+"2.json", order(`{"type":"integer","title":"t"}`), loose, order(`{"type":"integer"}`))
			change := slices.Clone(breaks[random.IntN(len(breaks))])
			accepts := seed >= 45
			if text := []string{base, base + keys[6][1] + "\n", ""}[seed%3]; text != "" && !accepts {
				r.write("evctl.yaml", text)
			} else if accepts {
				// The entry is written where nobody has a say, so it is complete and lacks a decision.
				r.commit("evctl.yaml", base).write(change...)
				out, _ := Accept(t.Context(), Options{Dir: r.root, Now: now}, Intent{Reason: "intended"}) // refuses what does not parse
				text, _ := os.ReadFile(filepath.Join(r.root, out.File))
				r.git("checkout", "-q", ".")
				r.git("clean", "-qfd")
				decisions := []string{"", "decision: pending\n", "decision: approved\ndecided_at: 2026-11-01\napprover: platform\n", "decision: approved\ndecided_at: 2026-11-01\napprover: me\n"}
				change = append(change, "evctl.accepted/entry.yaml", string(text)+"owner: orders\n"+decisions[random.IntN(len(decisions))])
				if seed%2 == 0 {
					r.write("evctl.yaml", base+keys[6][1]+"\n")
				} else {
					r.write(consumer, reads("{order.paid: [1, 2], order.sent: [1]}"))
					change = append(change, consumer, []string{"", reads("{order.paid: [3]}"), "{"}[random.IntN(3)])
				}
			}
			text := "version: 1\n"
			for _, values := range keys {
				text += values[random.IntN(2)*random.IntN(len(values))] + "\n"
			}
			change = append(change, "evctl.yaml", text)
			if random.IntN(2) == 0 {
				change = append(change, subject+"subject.yaml", subjects[random.IntN(len(subjects))])
			}
			if random.IntN(2) == 0 {
				change = append(change, exceptionsFile, exception)
			}
			r.commit().branch("break").commit(change...)
			if random.IntN(2) == 0 {
				_, _ = r.run(writeBaseline) // may refuse
				r.commit()
			}
			cfg, err := load(Options{Dir: r.root})
			if err != nil {
				t.Fatal(err)
			}
			out, err := r.run()
			if ExitCode(out, err, cfg.FailOn) != ExitFindings || slices.ContainsFunc(out.Findings, func(f evctl.Finding) bool { return f.Accepted != nil }) {
				t.Errorf("error %v and findings %v after\n%s", err, names(out), strings.Join(change, "\n"))
			}
		})
	}
}

func TestThePolicyIsThatOfTheMergeResult(t *testing.T) {
	const off = "rules: {compat/required-field-removed: off, compat/required-field-added: off, compat/probable-rename: off}\n"
	const gap = "\n\n\n" // so that git merges the two edits
	for name, edit := range map[string][]string{"only the base edits it": nil, "both edit it": {"evctl.yaml", "# ours\n" + approvers + gap + off}} {
		r := publishedRepo(t).commit("evctl.yaml", approvers+gap+off).branch("behind").commit(append(edit, v3, renamedRequired)...)
		r.git("checkout", "-q", "main")
		r.commit("evctl.yaml", approvers+gap).git("checkout", "-q", "behind")
		if out := r.must(); code(out, nil) != ExitFindings || slices.Contains(names(out), "exception/guard-loosened") {
			t.Errorf("%s: got %v", name, names(out))
		}
	}
	// a loosening that was merged in the meantime counts
	r := publishedRepo(t).branch("behind").commit(v3, renamedRequired)
	r.git("checkout", "-q", "main")
	r.commit("evctl.yaml", settings+"fail-on: never\n").git("checkout", "-q", "behind")
	if out := r.must(); code(out, nil) != ExitClean || len(out.Findings) == 0 {
		t.Errorf("got %v", names(out))
	}
}

func TestTheHookReadsThePolicyOfTheIndex(t *testing.T) {
	for name, r := range map[string]*repo{"configured": publishedRepo(t), "first": newRepo(t).commit(v1, paid, v2, wider)} {
		r.branch("change").write(v3, renamedRequired).git("add", "-A")
		out, err := r.write("evctl.yaml", settings+"compatibility: NONE\n").run(staged)
		if code(out, err) != ExitFindings || slices.Contains(names(out), "registry/mode-drift") {
			t.Errorf("%s: got %v, %v", name, names(out), err)
		}
	}
}

func TestAFlagOverridesBothPolicies(t *testing.T) {
	r := publishedRepo(t).branch("report").commit(v3, renamedRequired, "evctl.yaml", settings+"compatibility: NONE\n")
	cfg, err := load(Options{Dir: r.root})
	if err != nil {
		t.Fatal(err)
	}
	cfg.FailOn = config.FailOn{}
	out := r.must(func(o *Options) { o.Config = cfg })
	if find(t, out, "compat/required-field-removed"); ExitCode(out, nil, cfg.FailOn) != ExitClean {
		t.Errorf("--fail-on never fails by %s", out.FailOn)
	}
}

// An entry of the first release has a fingerprint, and no list of versions.
func TestAFingerprintCoversOneBreak(t *testing.T) {
	total := func(kind string) string { return strings.Replace(paid, `"long"`, kind, 1) }
	id := find(t, publishedRepo(t).branch("ask").commit(v3, total(`"string"`)).must(), "compat/field-type-changed").ID()
	entry := strings.NewReplacer("subject: order.paid", `fingerprint: "`+id+`"`, "probable-rename", "field-type-changed").Replace(waiver(approved))
	for name, c := range map[string]struct {
		commits [][]string
		waived  bool
	}{
		"the first break":               {[][]string{{exceptionsFile, entry}}, true},
		"after a harmless version":      {[][]string{{exceptionsFile, entry}, {v2, wider}}, true},
		"a second break":                {[][]string{{exceptionsFile, entry}, {v2, total(`"string"`)}}, false},
		"approved for the second break": {[][]string{{v2, total(`"string"`)}, {exceptionsFile, entry}}, true},
	} {
		r := newRepo(t).commit("evctl.yaml", approvers, v1, paid)
		for _, files := range c.commits {
			r.commit(files...)
		}
		out := r.branch("change").commit([]string{v2, v3}[len(c.commits)-1], total(`"boolean"`)).must()
		if f := find(t, out, "compat/field-type-changed"); f.Waived() != c.waived {
			t.Errorf("%s: waived is %t", name, f.Waived())
		}
	}
}
