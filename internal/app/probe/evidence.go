package probe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/rfc/evidence"
	engine "github.com/evctl/evctl/internal/rfc/probe"
)

// chooseEvidence sees, before anything is sent, that the evidence can be written. A run of
// selected tests does not replace the file that the contract names.
func (j *Job) chooseEvidence(c contract, root string) error {
	switch name := c.Spec.Probe.Evidence; {
	case j.request.Evidence != "":
		j.evidence = j.path(j.request.Evidence)
	case name == "" || len(j.config.Only) > 0:
		return nil
	default:
		if _, err := fs.Stat(c.files, c.Resolve(name)); filepath.IsAbs(name) || err != nil && !errors.Is(err, fs.ErrNotExist) {
			return c.errorAt(fmt.Errorf("%s is not a path inside the repository", name), "evidence")
		}
		j.evidence = filepath.Join(root, c.Resolve(name))
	}
	if old, err := os.ReadFile(j.evidence); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	} else if len(old) > 0 && !(bytes.Contains(old, []byte(`"evctl_evidence"`)) && bytes.Contains(old, []byte(`"probe"`))) {
		return fmt.Errorf("%s is not the evidence of a probe, and is not replaced; name another file", j.evidence)
	}
	for _, file := range c.Files {
		j.inputs = append(j.inputs, evidence.Relative(c.Resolve("."), file))
	}
	if _, err := evidence.Digest(os.DirFS(j.folder), "."); err != nil {
		return fmt.Errorf("evidence is tied to the source beside %s: %w", c.File, err)
	}
	return nil
}

// WriteEvidence writes the evidence file, if one is named.
func (j *Job) WriteEvidence(ctx context.Context, ran engine.Report) error {
	if j.evidence == "" {
		return nil
	}
	results := []evidence.Result{}
	for _, s := range j.subjects {
		var clauses []string
		for _, test := range engine.Tests() {
			if clause := clauseOf(test); !slices.Contains(clauses, clause) {
				clauses = append(clauses, clause)
				outcome, detail := j.clause(s.name, clause, ran.Results)
				results = append(results, evidence.Result{Clause: clause, Item: s.name, Outcome: outcome, Detail: detail})
			}
		}
	}
	if err := evidence.Write(ctx, j.evidence, j.folder, evidence.File{Kind: evidence.Probe, Results: results, Inputs: j.inputs}); err != nil {
		return fmt.Errorf("writing the evidence: %w", err)
	}
	return nil
}

// clause sums up the tests of one clause. It passes if one test passed, and each of the others passed or does not apply.
func (j *Job) clause(operation, clause string, results []engine.Result) (evidence.Outcome, string) {
	var failed, open, passed, skipped []string
	for _, test := range engine.Tests() {
		i := slices.IndexFunc(results, func(r engine.Result) bool { return r.Operation == operation && r.Test == test.ID })
		if clauseOf(test) != clause || i < 0 {
			continue
		}
		switch r := results[i]; {
		case r.Outcome == engine.Fail:
			failed = append(failed, r.Test+": "+r.Reason)
		case r.Outcome == engine.Inconclusive || !j.selected(test):
			open = append(open, r.Test+": "+r.Reason)
		case r.Outcome == engine.Skipped:
			skipped = append(skipped, r.Test+": "+r.Reason)
		case r.Uncounted || r.Counted == engine.ByResponses && r.Test != "P-09": // a refusal has no effect to count
			open = append(open, r.Test+": "+uncounted+"; set oracle or countSql")
		case r.Rounds > 0 && j.config.Rounds < engine.DefaultRounds:
			open = append(open, fmt.Sprintf("%s: a proof needs at least %d rounds", r.Test, engine.DefaultRounds))
		default:
			passed = append(passed, r.Test+measured(r))
		}
	}
	switch {
	case len(failed) > 0:
		return evidence.Fail, strings.Join(failed, "; ")
	case len(open) > 0:
		return evidence.Inconclusive, open[0]
	case len(passed) == 0:
		return evidence.Inconclusive, strings.Join(skipped, "; ")
	}
	return evidence.Pass, "passed " + strings.Join(passed, ", ")
}

func measured(r engine.Result) string {
	text := ""
	if r.Rounds > 0 {
		text = fmt.Sprintf(" in %d rounds", r.Rounds)
	}
	if r.Counted != "" {
		text += fmt.Sprintf(" (counted by %s)", r.Counted)
	}
	return text
}
