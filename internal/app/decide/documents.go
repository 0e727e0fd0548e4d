package decide

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/changelog"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// documents is the change from one AsyncAPI or EventBridge document to another.
type documents struct {
	questions []Question // one for each message that both have
	added     []string
	findings  []evctl.Finding // removed messages, changed topics, and what cannot be read
}

// openDocuments pairs the messages of a request's two files. It returns nil unless both are documents.
func openDocuments(ctx context.Context, r Request) (*documents, error) {
	old, err := sources.OpenDocument(ctx, r.Config, r.WorkDir, r.Old)
	if old == nil || err != nil {
		return nil, err
	}
	next, err := sources.OpenDocument(ctx, r.Config, r.WorkDir, r.New)
	if next == nil || err != nil {
		return nil, err
	}
	if err := resolveRules(r.Config); err != nil {
		return nil, err
	}
	sources.Link(next.Registry, old.Registry, map[string]string{old.File: next.File})
	reversed := sources.Pair{Current: old.Registry, Published: next.Registry}
	reversed.AddLater(old.Registry) // each side gets the headers that only the other declares
	d := &documents{}
	d.findings, err = dir.Compare(ctx, old.Registry, old.Registry, next.Registry, func(string) (evctl.Mode, evctl.Policy) { return evctl.FullAll, evctl.Lenient })
	if err != nil {
		return nil, err
	}
	d.addUnchecked(old, next)
	cfg, local := r.Config, new(dir.Registry)
	if cfg == nil {
		cfg = config.Default()
	} else if opened, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg)); err == nil {
		local = opened
	}
	for _, name := range next.Subjects() {
		was, _ := old.Get(ctx, evctl.SchemaRef{Subject: name})
		is, _ := next.Get(ctx, evctl.SchemaRef{Subject: name})
		if !slices.Contains(old.Subjects(), name) {
			d.added = append(d.added, name)
		}
		if is == nil {
			continue
		}
		subject := subjectOfMessage(ctx, local, is)
		if subject == "" || local.Unconfigured(subject) {
			subject = name
		}
		q := NewQuestion(cfg, subject, local.Settings(subject))
		for _, s := range []*evctl.Schema{was, is} {
			if s != nil {
				q.New = new(*s)
				q.New.Subject, q.New.Version, q.New.Message = name, 0, local.Settings(subject).Message
				q.Old = append(q.Old, q.New)
			}
		}
		q.Old = q.Old[:len(q.Old)-1]
		r.Overrides.Apply(&q.Change)
		d.questions = append(d.questions, q)
	}
	if len(d.questions) == 0 && !HasError(d.findings) {
		return nil, usage.Errorf("compare the documents of the sender; in AsyncAPI 2, it lists a message under subscribe", "%s sends no message, so nothing was compared", r.New)
	}
	return d, nil
}

// addUnchecked adds what either document does not yield, and the changed messages that are only received.
func (d *documents) addUnchecked(old, next *sources.Document) {
	isError := func(f evctl.Finding) bool { return f.Severity == evctl.Error }
	seen := map[[2]string]bool{}
	for _, f := range slices.Concat(next.Unchecked(nil, nil), old.Unchecked(nil, nil)) {
		if key := [2]string{f.Subject, f.Message}; isError(f) && !seen[key] {
			seen[key], d.findings = true, append(d.findings, f)
		}
	}
	d.findings = append(d.findings, slices.DeleteFunc(next.Unchecked(old.Registry, func(string) bool { return false }), isError)...)
}

// subjectOfMessage returns the subject that a repository has for a message, or "".
func subjectOfMessage(ctx context.Context, local *dir.Registry, s *evctl.Schema) (subject string) {
	if _, covered := local.SubjectOf(s.File); s.Extract == nil || !covered {
		return ""
	}
	names, _ := local.Dependents(ctx, s.File)
	for _, name := range names {
		if strings.HasSuffix(name, s.Subject) && (subject == "" || len(name) < len(subject)) {
			subject = name
		}
	}
	return subject
}

// verdict returns what the findings about the documents themselves amount to.
func (d *documents) verdict() evctl.Verdict {
	verdict := evctl.Compatible
	for _, f := range d.findings {
		if f.Rule != rules.NotChecked.ID {
			verdict = worse(verdict, evctl.Incompatible)
		} else if f.Severity == evctl.Error {
			verdict = worse(verdict, evctl.Undecided)
		}
	}
	return verdict
}

func worse(a, b evctl.Verdict) evctl.Verdict {
	order := []evctl.Verdict{evctl.Compatible, evctl.Undecided, evctl.Incompatible, evctl.Invalid}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

// sample returns a change whose schemas hold the files of both documents, for excerpts.
func (d *documents) sample() evctl.Change {
	change := evctl.Change{New: &evctl.Schema{}}
	for _, q := range d.questions {
		if change = q.Change; len(q.Old) > 0 {
			return change
		}
	}
	change.Old = []*evctl.Schema{{}}
	return change
}

func named(subject string, findings []evctl.Finding) []evctl.Finding {
	for i, f := range findings {
		findings[i].Message, findings[i].Imported = subject+": "+f.Message, true
	}
	return findings
}

func (d *documents) compare(ctx context.Context, decider evctl.Decider, r Request) (report.Report, evctl.Change, error) {
	all, findings, schemas := evctl.Judgement{Verdict: d.verdict()}, d.findings, 0
	for _, q := range d.questions {
		answer, err := q.Ask(ctx, decider)
		if err != nil {
			return report.Report{}, q.Change, err
		}
		if r.WholeEvents {
			q.Enclose(answer.Findings)
		}
		all.Verdict, schemas = worse(all.Verdict, answer.Verdict), schemas+len(q.Old)+1
		findings = append(findings, named(q.New.Subject, answer.Findings)...)
	}
	change := d.sample()
	ledger := families(all, schemas)
	if len(d.findings) > 0 {
		ledger = append(ledger, report.Family{Name: "registry", State: report.LookedAt, Counts: map[string]int{"subjects": len(d.questions)}})
	}
	out := report.New(r.Tool, report.Against{Kind: "file", Name: r.Old, Mode: change.Mode.String(), Policy: string(change.Semantics.Policy)}, ledger, findings)
	out.Summary.Verdict = all.Verdict
	return out, change, nil
}

// diff lists the changes of all messages, each path after its message's name.
func (d *documents) diff(ctx context.Context, decider evctl.Decider) (*report.Changelog, []evctl.Finding, error) {
	all := newChangelog(d.verdict())
	findings := slices.Clone(d.findings)
	for _, f := range d.findings {
		all.Elsewhere = append(all.Elsewhere, report.Identify(f))
	}
	for _, name := range d.added {
		all.Changes = append(all.Changes, report.Change{Kind: report.Added, Path: name, Summary: "message " + name + " added", Breaks: []evctl.Direction{}})
	}
	for _, q := range d.questions {
		if len(q.Old) == 0 {
			continue
		}
		log, found, err := q.Diff(ctx, decider)
		if err != nil {
			return nil, nil, err
		}
		joinChangelog(all, q.New.Subject, log)
		findings = append(findings, named(q.New.Subject, found)...)
	}
	return all, findings, nil
}

// Diff lists the changes from the only old schema to the new one.
func (q Question) Diff(ctx context.Context, decider evctl.Decider) (*report.Changelog, []evctl.Finding, error) {
	log, findings, err := changelog.Compare(ctx, decider, q.Old[0], q.New, q.ReaderSemantics())
	if err != nil {
		return nil, nil, err
	}
	locate(findings, q.Old, about(ctx, decider, q.Change, worse(log.Backward, log.Forward)))
	for i, other := range log.Elsewhere {
		one := []evctl.Finding{other.Finding}
		locate(one, q.Old, q.New)
		log.Elsewhere[i].Finding = one[0]
	}
	return log, findings, nil
}

// Diff answers evctl diff, and also returns the schemas that it compared.
func Diff(ctx context.Context, decider evctl.Decider, r Request) (*report.Changelog, []evctl.Finding, evctl.Change, error) {
	both, err := openDocuments(ctx, r)
	if err != nil {
		return nil, nil, evctl.Change{}, err
	}
	if both != nil {
		log, findings, err := both.diff(ctx, decider)
		return log, findings, both.sample(), err
	}
	q, err := Pair(ctx, r.Config, r.WorkDir, r.Old, r.New)
	if err != nil {
		return nil, nil, q.Change, err
	}
	r.Overrides.Apply(&q.Change)
	log, findings, err := q.Diff(ctx, decider)
	return log, findings, q.Change, err
}
