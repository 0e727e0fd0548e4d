package probe

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/openapi"
	engine "github.com/evctl/evctl/internal/rfc/probe"
)

// chooseEvidence sees, before anything is sent, that the evidence can be written. A run of
// selected tests does not replace the files that the contract names.
func (j *Job) chooseEvidence(c contract, root string) error {
	for i := range j.subjects {
		s := &j.subjects[i]
		switch name := s.evidence; {
		case j.request.Evidence != "":
			s.evidence = j.path(j.request.Evidence)
		case name == "" || len(j.config.Only) > 0:
			s.evidence = ""
		case filepath.IsAbs(name) || !isFreeOrReadable(c.files, c.Resolve(name)):
			return c.errorAt(fmt.Errorf("%s is not a path inside the repository", name), "evidence")
		default:
			s.evidence = filepath.Join(root, c.Resolve(name))
		}
		if s.evidence != "" && !slices.Contains(j.evidence, s.evidence) {
			j.evidence = append(j.evidence, s.evidence)
		}
	}
	if len(j.evidence) == 0 {
		if j.kind == evidence.Probe && len(j.config.Only) == 0 {
			j.Warning = c.File + " names no evidence file, so no check or report gets these results; " + evidence.HowToName
		}
		return nil
	}
	for _, file := range j.evidence {
		if old, err := os.ReadFile(file); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		} else if len(old) > 0 && !(bytes.Contains(old, []byte(`"evctl_evidence"`)) && bytes.Contains(old, []byte(`"`+j.kind+`"`))) {
			return fmt.Errorf("%s is not the evidence of a probe, and is not replaced; name another file", file)
		}
	}
	if j.gone = c.Lacks; j.kind == evidence.Probe {
		j.sharers = openapi.Sharers(c.API.Value)
	}
	for _, file := range c.Files {
		j.inputs = append(j.inputs, evidence.Relative(c.Resolve("."), file))
	}
	if _, err := evidence.Digest(confined.Dir(j.folder), "."); err != nil {
		return fmt.Errorf("evidence is tied to the source beside %s: %w", c.File, err)
	}
	return nil
}

func isFreeOrReadable(files fs.FS, name string) bool {
	_, err := fs.Stat(files, name)
	return err == nil || errors.Is(err, fs.ErrNotExist)
}

// WriteEvidence writes the evidence files that are named.
func (j *Job) WriteEvidence(ctx context.Context, ran engine.Report) error {
	if ran.Metrics != "" {
		j.observed = append(j.observed, evidence.Observe(evidence.MetricsSource, ran.Metrics))
	}
	for _, file := range j.evidence {
		results := []evidence.Result{}
		for _, s := range j.subjects {
			if s.evidence == file {
				results = append(results, j.resultsOf(s, ran.Results)...)
			}
		}
		results = append(results, j.metricsResult(results)...)
		if err := evidence.Write(ctx, file, j.folder, evidence.File{Kind: j.kind, Results: results, Inputs: j.inputs, Gone: j.gone, Sharers: j.sharers, Observed: j.observed}); err != nil {
			return fmt.Errorf("writing the evidence: %w", err)
		}
	}
	return nil
}

func (j *Job) resultsOf(s subject, ran []engine.Result) (results []evidence.Result) {
	var clauses []string
	for _, test := range j.tests {
		for _, clause := range provenBy(test) {
			if !slices.Contains(clauses, clause) {
				clauses = append(clauses, clause)
				outcome, detail := j.clause(s.name, clause, ran)
				if clause == "CON-002" && outcome == evidence.Pass { // P-31 shows that the inbox is written, and only the replay that it is read
					if replay, why := j.clause(s.name, "CON-011", ran); replay != evidence.Pass {
						outcome, detail = evidence.Inconclusive, "no replay shows that the consumer reads its inbox: "+why
					}
				}
				results = append(results, evidence.Result{Clause: clause, Item: cmp.Or(s.topic, s.name), Outcome: outcome, Detail: detail})
			}
		}
	}
	return append(results, eventResults(s.name, ran)...)
}

// provenBy returns the clauses for which a test gives a result about its operation.
func provenBy(test engine.Test) []string {
	switch test.ID {
	case "P-19":
		return []string{test.Clause, "DRV-001"}
	case "P-25": // see eventResults
		return nil
	}
	return []string{clauseOf(test)}
}

// eventResults returns a result of OBX-001 for each event type that an operation wrote. Of several operations, the worst counts.
func eventResults(operation string, ran []engine.Result) (results []evidence.Result) {
	for _, r := range ran {
		if r.Operation != operation {
			continue
		}
		for _, event := range slices.Sorted(maps.Keys(r.Events)) {
			one := evidence.Result{Clause: "OBX-001", Item: event, Outcome: evidence.Outcome(r.Events[event]), Detail: r.Test + " of " + r.Operation + ": " + r.Reason}
			if one.Outcome == evidence.Pass {
				one.Detail = fmt.Sprintf("passed %s of %s%s", r.Test, r.Operation, measured(r))
			}
			if one.Outcome == evidence.Pass && r.Rounds < engine.DefaultRounds {
				one.Outcome, one.Detail = evidence.Inconclusive, fmt.Sprintf(fewRounds, r.Test, engine.DefaultRounds)
			}
			results = append(results, one)
		}
	}
	return results
}

// metricsResult sums up OBS-001 for the service: one operation can fail it, and else one can prove it.
func (j *Job) metricsResult(results []evidence.Result) []evidence.Result {
	for _, outcome := range []evidence.Outcome{evidence.Fail, evidence.Pass, evidence.Inconclusive} {
		if i := slices.IndexFunc(results, func(r evidence.Result) bool { return r.Clause == "OBS-001" && r.Outcome == outcome }); i >= 0 {
			return []evidence.Result{{Clause: "OBS-001", Item: j.service, Outcome: outcome, Detail: results[i].Detail}}
		}
	}
	return nil
}

const fewRounds = "%s: a proof needs at least %d rounds"

// clause sums up the tests of one clause. It passes if one test passed, and each of the others passed or does not apply.
func (j *Job) clause(operation, clause string, results []engine.Result) (evidence.Outcome, string) {
	var failed, open, passed, skipped []string
	for _, test := range j.tests {
		i := slices.IndexFunc(results, func(r engine.Result) bool { return r.Operation == operation && r.Test == test.ID })
		if !slices.Contains(provenBy(test), clause) || i < 0 {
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
			open = append(open, fmt.Sprintf(fewRounds, r.Test, engine.DefaultRounds))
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
