package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/schematext"
)

// Check compares a request with one version, with Latest or, if number is 0, with the
// versions that a registration would be compared with.
func (c *Catalog) Check(ctx context.Context, subject string, number int, r Request) (Verdict, error) {
	subject = Canonical(subject)
	if err := cmp.Or(r.check(), checkProfile(r.Profile)); err != nil {
		return Verdict{}, err
	}
	// The checks of one subject take turns, so that slow ones cannot occupy every comparison.
	unlock, err := c.checking.lock(ctx, subject)
	if err != nil {
		return Verdict{}, err
	}
	defer unlock()
	b, err := read(ctx, c, func(s *state) (basis, error) { return c.basis(s, subject, r), nil })
	if err != nil {
		return Verdict{}, err
	}
	named := filter(b.versions, func(e Entry) bool { return !e.Deleted && (number == Latest || e.Version == number) })
	if number > 0 && len(named) == 0 {
		return Verdict{}, versionNotFound(number)
	}
	r.ID, b.config.Profile = 0, cmp.Or(r.Profile, b.config.Profile)
	p, err := c.propose(ctx, b, r)
	if err != nil {
		return Verdict{}, err
	}
	if number != 0 {
		p.versions = named[max(len(named)-1, 0):]
	}
	return c.verdict(ctx, p)
}

// history returns the live versions in the proposal's compatibility group.
func (p *proposal) history() []Entry {
	group, grouped := p.content.Metadata.property(p.config.CompatibilityGroup)
	return filter(p.versions, func(e Entry) bool {
		other, _ := e.Metadata.property(p.config.CompatibilityGroup)
		return !e.Deleted && (!grouped || other == group)
	})
}

// tolerates reports whether the profile admits an invalid schema. A wrong default counts
// as none, so the comparison refuses it where a reader would need it.
func (c *Catalog) tolerates(config Config, s *evctl.Schema) bool {
	return c.semantics(config).Profile == evctl.Generated && schematext.HasOnlyWrongDefaults(s)
}

// judge asks the Decider. Only a compatible verdict without an error finding passes.
func (c *Catalog) judge(ctx context.Context, history []Entry, next *evctl.Schema, config Config) (Verdict, error) {
	mode, err := parseLevel(config.Level)
	if err != nil {
		return Verdict{}, err
	}
	switch {
	case !mode.Backward && !mode.Forward:
		history = nil
	case !mode.All:
		history = history[max(len(history)-1, 0):]
	}
	change := evctl.Change{New: next, Mode: mode, Semantics: c.semantics(config), Published: true}
	change.Semantics.RootOnly, change.Semantics.Tolerant = true, change.Semantics.Tolerant || c.tolerates(config, next)
	for _, e := range history {
		old, err := c.Source(ctx, e)
		if err != nil {
			return Verdict{}, err
		}
		change.Old = append(change.Old, old)
	}
	j, err := c.decide(ctx, change)
	if err != nil {
		return Verdict{}, failure(err)
	}
	v := Verdict{Level: levelOf(mode), Findings: j.Findings, Messages: []string{}}
	for _, f := range j.Findings {
		if f.Severity == evctl.Error {
			for _, side := range f.ByDirection() {
				v.Messages = append(v.Messages, describe(side))
			}
		}
	}
	if j.Verdict != evctl.Compatible && len(v.Messages) == 0 {
		v.Messages = append(v.Messages, "the verdict is "+string(j.Verdict))
	}
	if j.Verdict == evctl.Invalid {
		invalid := Errorf(CodeInvalidSchema, "Invalid schema, details: %s", strings.Join(v.Messages, ", "))
		invalid.Findings = j.Findings
		return Verdict{}, invalid
	}
	v.Compatible = len(v.Messages) == 0
	return v, nil
}

// decide runs one comparison within the limits on concurrency and time. A comparison
// that runs out of time is undecided, and keeps its place until the Decider returns.
func (c *Catalog) decide(ctx context.Context, change evctl.Change) (evctl.Judgement, error) {
	select {
	case c.comparisons <- struct{}{}:
	case <-ctx.Done():
		return evctl.Judgement{}, ctx.Err()
	}
	limited, cancel := context.WithTimeout(ctx, c.options.CompareTimeout)
	defer cancel()
	var j evctl.Judgement
	done := make(chan error, 1)
	spawn(ctx, func() {
		var err error
		defer func() {
			if cause := recover(); cause != nil {
				err = fmt.Errorf("the comparison panicked: %v", cause)
			}
			<-c.comparisons
			done <- err
		}()
		j, err = c.options.Decider.Decide(limited, change)
	})
	select {
	case err := <-done:
		if err == nil || limited.Err() == nil {
			return j, err
		}
	case <-limited.Done():
	}
	if err := ctx.Err(); err != nil {
		return evctl.Judgement{}, err
	}
	return evctl.Judgement{Verdict: evctl.Undecided, Findings: []evctl.Finding{{
		Rule: "compat/undecided", Severity: evctl.Error, Subject: change.New.Subject,
		Message: fmt.Sprintf("the comparison did not end within %v, so compatibility is undecided", c.options.CompareTimeout),
	}}}, nil
}

// describe returns a finding as a JSON object on one line.
func describe(f evctl.Finding) string {
	var line strings.Builder
	encoder := json.NewEncoder(&line)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(struct {
		Rule      string          `json:"rule"`
		Path      string          `json:"path,omitempty"`
		Reason    string          `json:"reason"`
		Direction evctl.Direction `json:"direction,omitempty"`
		Versions  []int           `json:"versions,omitempty"`
		Witness   *evctl.Witness  `json:"witness,omitempty"`
	}{f.Rule, f.Path, f.Message, f.Direction, f.Breaks, f.Witness})
	if err != nil {
		return f.Message
	}
	return strings.TrimSpace(line.String())
}
