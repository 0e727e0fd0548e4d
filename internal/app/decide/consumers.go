package decide

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// GuessesContracts reports whether the configuration leaves the contracts' location
// to the default pattern, which may also match other tools' files.
func GuessesContracts(cfg *config.Config) bool { return cfg.Position("contracts") == cfg.Position() }

// ReadConsumers reads the consumers that contracts declare, and joins event types and whole topics with
// the subjects of the registries. The default is the registry in s.Files.
func ReadConsumers(ctx context.Context, s consumers.Sources, registries ...*dir.Registry) (*consumers.Declared, error) {
	s.Guess = GuessesContracts(s.Config)
	declared, err := consumers.Read(ctx, s)
	var missing *consumers.PlaceError
	if errors.As(err, &missing) {
		err = usage.Wrap(err, "check out that repository first, or remove it from consumers")
	}
	if err != nil {
		return declared, sources.WithOfflineHint(err)
	}
	hasDeclarations := len(declared.Consumers)+len(declared.Contracts) > 0
	joinsTypes := hasDeclarations && sources.EventTypes(s.Config, nil).Joins()
	readsTopics := len(declared.Of("")) > 0 || len(declared.Groups) > 0
	if !joinsTypes && !readsTopics {
		return declared, nil
	}
	registries = slices.DeleteFunc(registries, func(r *dir.Registry) bool { return r == nil })
	if len(registries) == 0 {
		local, err := dir.Open(s.Files, sources.Layout(s.Config))
		if err != nil {
			return nil, err
		}
		registries = append(registries, local)
	}
	nameSubjects(declared, s.Config, registries)
	carried := SubjectsByTopic(ctx, declared, registries...)
	declared.Join(carried)
	declared.Unjoined = unjoined(declared, carried, registries[0])
	declared.Undeclared = undeclared(declared, carried, registries[0])
	return declared, nil
}

// WorkTreeConsumers is ReadConsumers for the work tree.
func WorkTreeConsumers(ctx context.Context, cfg *config.Config, offline bool) (*consumers.Declared, error) {
	s := consumers.Sources{Config: cfg, Files: confined.Dir(cfg.Root), Offline: offline, Now: time.Now()}
	if !offline && slices.ContainsFunc(cfg.Consumers, consumers.IsAddress) {
		s.Base = baseConfig(ctx, cfg)
	}
	return ReadConsumers(ctx, s)
}

// UnreadContracts returns a note for each contract that cannot be read, with its first error.
func UnreadContracts(declared *consumers.Declared) (notes []string) {
	for i, f := range declared.Unread {
		if i == 0 || f.Position.File != declared.Unread[i-1].Position.File {
			notes = append(notes, fmt.Sprintf("not all consumers are known: %s cannot be read (line %d: %s)", f.Position.File, f.Position.Line, f.Message))
		}
	}
	return notes
}

// ConsumerTable lists the consumers of a subject, or of all subjects if it is empty.
// With a proposed schema (see [Proposal]) it adds the effect on each consumer.
// onlyNew returns those of the found findings that the base branch does not have.
func ConsumerTable(ctx context.Context, cfg *config.Config, workDir, subject, proposed string,
	onlyNew func(found, onBase []evctl.Finding) []evctl.Finding) (*consumers.Table, error) {
	declared, err := WorkTreeConsumers(ctx, cfg, false)
	if err != nil {
		return nil, err
	}
	past, err := consumers.ReadPast(cfg, confined.Dir(cfg.Root), declared)
	if err != nil {
		return nil, err
	}
	list := declared.Consumers
	if subject != "" {
		subject = subjectOf(ctx, cfg, subject)
		list = declared.Of(subject)
	}
	table := consumers.NewTable(subject, list, past)
	table.Notes = slices.Concat(declared.Notes, declared.Undeclared[subject])
	topicNote, isUnjoined := declared.Unjoined[subject]
	if isUnjoined {
		table.Notes = append(table.Notes, topicNote)
	}
	if proposed == "" {
		if subject != "" && len(list) == 0 {
			_, _, _, _, err = versionsOf(ctx, cfg, subject)
		}
		return table, err
	}
	if err := resolveRules(cfg); err != nil {
		return nil, err
	}
	q, err := Proposal(ctx, cfg, workDir, subject, proposed)
	if err != nil {
		return nil, err
	}
	q.Consumers = consumers.Readers(list)
	answer, err := q.Ask(ctx, compat.New())
	if err != nil {
		return nil, err
	}
	var onBase []evctl.Finding
	if len(answer.Findings) > 0 && sources.NamesFile(workDir, proposed) {
		if onBase, err = baseFindings(ctx, cfg, q); err != nil {
			return nil, err
		}
	}
	table.Proposed = proposed
	for i := range table.Rows {
		row := &table.Rows[i]
		found := answer.For(ctx, consumers.Readers([]consumers.Consumer{row.Consumer}))
		row.Effect, row.Findings = effect(onlyNew(found, onBase))
	}
	found := onlyNew(answer.Findings, onBase)
	if inherited := len(answer.Findings) - len(found); inherited > 0 {
		table.Notes = append(table.Notes, fmt.Sprintf("inherited from the base branch: %s; see evctl check --all -v", text.Count(inherited, "finding", "findings")))
	}
	if isUnjoined {
		ForgetMisses(found)
	}
	for _, f := range found {
		table.Findings = append(table.Findings, report.Identify(f))
	}
	return table, nil
}

// effect sums up the findings that affect a consumer.
func effect(findings []evctl.Finding) (worst consumers.Effect, hits int) {
	worst = consumers.Unharmed
	for _, f := range findings {
		if len(f.Consumers) == 0 {
			continue
		}
		hits++
		if f.Severity == evctl.Error {
			worst = consumers.Breaks
		} else if worst == consumers.Unharmed {
			worst = consumers.Warned
		}
	}
	return worst, hits
}

func resolveRules(cfg *config.Config) error {
	if cfg == nil || len(cfg.Rules) == 0 {
		return nil
	}
	return cfg.ResolveRules(rules.All())
}
