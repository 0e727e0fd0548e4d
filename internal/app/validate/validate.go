// Package validate checks events in files, in Kafka topics and on a socket against
// the envelope rules and the schemas of the configured registry.
//
// [Request] is the validate command. To add an input format, write a file like
// parquet.go and list it in readers.
//
// The members of validate --group publish their progress in the commits' metadata, which holds for
// one generation, and commit offsets only after their report.
package validate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/ci/tally"
	"github.com/evctl/evctl/envelope"
	envelopeRules "github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// MaxFindings limits the findings of each severity in a report. Further ones are
// only counted.
const MaxFindings = 10_000

// An Input is a stream of events.
type Input struct {
	Name string // used in positions
	Size int64  // in bytes; 0 if unknown
	Open func() (io.ReadCloser, error)
}

// Options select the events to check and how to check them.
type Options struct {
	Role   envelope.Role
	Origin envelope.Origin
	// Messages is the message type of Protobuf inputs. If it is set, an input without
	// the extension of another format is read as Protobuf.
	Messages MessageType
	// Subject is the schema of records without an envelope whose wire header names none.
	Subject evctl.SchemaRef

	Offset    int64        // skip events that start before this decompressed byte or Parquet row
	Limit     int          // check at most this many events; 0 for all
	Unordered bool         // skip the ordering checks
	Sample    int          // check one event in this many, without ordering checks; 0 and 1 for all
	FailFast  bool         // stop at the first invalid event
	Tally     *tally.Tally // if set, counts events by type, version and rule
	// Progress, if set, is called periodically, by one goroutine at a time.
	Progress func(Progress)

	// finish, if set, receives what remains to be done for a topic after the report.
	finish *func(reported bool) error
}

// Progress reports how much input has been checked.
type Progress struct {
	Events, Invalid int
	Bytes, Size     int64 // bytes read, and in total; Size is 0 if unknown
}

// Inputs checks each input as a separate stream. Without a configuration or a
// registry it checks only the envelope, and says so.
func Inputs(ctx context.Context, cfg *config.Config, inputs []Input, o Options) (report.Report, error) {
	return execute(ctx, cfg, o, 1, func(ctx context.Context, r *run) error { return r.checkInputs(ctx, inputs) })
}

// execute prepares a run, calls read and builds the report. The memory for ordering
// checks is divided by streams, the number of streams that are read concurrently.
// If read fails after it has checked something, the report comes with the error.
func execute(ctx context.Context, cfg *config.Config, o Options, streams int, read func(context.Context, *run) error) (out report.Report, err error) {
	var notes []string
	envelopeOnly := cfg == nil // the caller's choice, so it gets a note instead of a warning
	if envelopeOnly {
		cfg, notes = config.Default(), []string{noRegistry}
	}
	if err := resolveRules(cfg); err != nil {
		return report.Report{}, err
	}
	notes = append(notes, sources.ShadowedLayouts(cfg)...)
	store, err := sources.OpenStore(ctx, cfg)
	if err != nil {
		return report.Report{}, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	source, err := schemasOf(cfg, store)
	if err != nil {
		return report.Report{}, err
	}
	if source == nil && o.Subject.Subject != "" {
		return report.Report{}, usage.Errorf("run evctl in the directory that holds evctl.yaml or schemas/", "--subject: no registry is configured")
	}
	types := sources.EventTypes(cfg, nil)
	if store.Local != nil {
		types = store.Local.Types()
	}
	reader := o.Role.Schema()
	reader.Subject = types.Subject(reader.Subject)
	if err := requireSchema(ctx, source, reader); err != nil {
		return report.Report{}, err
	}
	options := sources.EnvelopeOptions(cfg, store.Local)
	options.Rules = refuseLogicalValues(options.Rules)
	options.Role, options.Origin = o.Role, o.Origin
	options.Window = max(minWindow, envelope.DefaultWindow/streams)
	options.Aggregates = max(minAggregates, envelope.DefaultAggregates/streams)
	r := run{Options: o, checker: envelope.NewChecker(source, options), results: newResults(o.Tally)}
	if r.opener, err = newOpener(ctx, o.Messages, options.MaxBytes); err != nil {
		return report.Report{}, err
	}
	r.subject = o.Subject
	subject := o.Subject
	subject.Subject = types.Subject(subject.Subject)
	if subject.Subject != "" {
		format, err := r.subjectFormat(ctx, cfg, source, subject)
		if err != nil {
			return report.Report{}, err
		}
		r.binarySubject = format != evctl.JSON
	}
	r.prepareTrials(ctx, source, options)
	if err := r.loadQuarantine(cfg); err != nil {
		return report.Report{}, err
	}
	if err = read(ctx, &r); err != nil {
		if r.sum.Events == 0 && len(r.found.findings) == 0 {
			return report.Report{}, err
		}
		f := incomplete(ctx, err) // no limit and no configuration may drop it
		if r.found.findings = append(r.found.findings, f); r.tally != nil {
			r.tally.Finding(f)
		}
	}
	r.checkCorrections(cfg, err != nil)
	r.warnUnchecked(cfg, source == nil && !envelopeOnly)
	if note := r.checker.UnenforcedRules(); note != "" {
		notes = append(notes, note)
	}
	family := report.Family{Name: "envelope", State: report.LookedAt, Counts: counts(r.sum)}
	out = report.New("", report.Against{Kind: "none", Policy: string(cfg.Semantics.Policy)}, []report.Family{family}, r.found.findings)
	out.Notes = slices.Concat(notes, r.notes, r.wrapperNotes(), r.deadLetterNotes(), limitNotes(r.sum, r.found.omitted))
	return out, err
}

// schemasOf returns nil if no registry is configured.
func schemasOf(cfg *config.Config, store *sources.Store) (evctl.Source, error) {
	if store.Source != nil {
		return store.Source, nil
	}
	return sources.RemoteOnly(cfg)
}

const noRegistry = "no registry is configured: payloads were not checked"

// warnUnchecked reports the inputs without events, and a run without schemas.
func (r *run) warnUnchecked(cfg *config.Config, lacksSchemas bool) {
	rule := envelopeRules.NothingChecked
	if severity, ok := cfg.Rules[rule.ID]; ok {
		rule.Severity = severity
	}
	warn := func(file, key, message string) {
		f := rule.At(evctl.Position{File: file}, "%s", message)
		if f.Key = key; f.Severity != evctl.Off {
			r.found.add(f)
		}
	}
	for _, name := range r.empty {
		warn(name, "events", "the input has no events")
	}
	if r.sum.Events == 0 && len(r.empty) == 0 {
		warn("", "events", "there are no events in the selected range")
	}
	if lacksSchemas {
		warn("", "schemas", noRegistry)
	}
}

// The minimum number of event ids and aggregates that each stream tracks.
const (
	minWindow     = 1 << 12
	minAggregates = 1 << 14
)

// A collector keeps up to MaxFindings findings of each severity, but only the first for
// each kind of record that is not an event, and for each subject with an unknown dataschema.
type collector struct {
	listed   map[[2]string]bool // rule and key
	findings []evctl.Finding
	kept     map[evctl.Severity]int
	omitted  int
}

func (c *collector) add(f evctl.Finding) {
	if c.kept == nil {
		c.kept, c.listed = map[evctl.Severity]int{}, map[[2]string]bool{}
	}
	once, kind := f.Rule == envelopeRules.NotAnEvent.ID || f.Rule == envelopeRules.DataschemaKnown.ID, [2]string{f.Rule, f.Key}
	if once && c.listed[kind] {
		return
	}
	if c.kept[f.Severity] == MaxFindings {
		c.omitted++
		return
	}
	if once {
		c.listed[kind] = true
	}
	c.kept[f.Severity]++
	c.findings = append(c.findings, f)
}

// resolveRules checks the rule names in the configuration and resolves their aliases.
func resolveRules(cfg *config.Config) error {
	if err := cfg.ResolveRules(rules.All()); err != nil {
		return usage.Wrap(err, "")
	}
	return nil
}

// subjectFormat returns the format of the schema that --subject names, or a usage error if there is none.
func (r *run) subjectFormat(ctx context.Context, cfg *config.Config, source evctl.Source, subject evctl.SchemaRef) (evctl.Format, error) {
	schema, err := source.Get(ctx, subject)
	if err == nil {
		return schema.Format, nil
	}
	if !errors.Is(err, evctl.ErrNotFound) {
		return "", err
	}
	// The checker also finds a Protobuf message by its full name, when a record needs it.
	probe := envelope.Stream{Reader: strings.NewReader("{}"), Plain: true, Subject: subject}
	if _, err := r.checker.Read(ctx, probe, func(evctl.Finding) {}); !errors.Is(err, evctl.ErrNotFound) {
		return evctl.Protobuf, err
	}
	if shadowed := sources.ShadowedLayouts(cfg); len(shadowed) > 0 {
		return "", usage.Wrap(err, strings.Join(shadowed, "; "))
	}
	return "", requireSchema(ctx, source, subject)
}

// requireSchema returns a usage error if ref is set and the source does not have it.
func requireSchema(ctx context.Context, source evctl.Source, ref evctl.SchemaRef) error {
	if source == nil || ref.Subject == "" {
		return nil
	}
	_, err := source.Get(ctx, ref)
	if !errors.Is(err, evctl.ErrNotFound) {
		return err
	}
	versions, listErr := source.Versions(ctx, ref.Subject)
	if listErr != nil && !errors.Is(listErr, evctl.ErrNotFound) {
		return listErr
	}
	var known []string
	for _, v := range versions {
		known = append(known, strconv.Itoa(v.Version))
	}
	if len(known) == 0 {
		return usage.Wrap(err, "evctl registry ls lists subjects and versions")
	}
	return usage.Wrap(err, fmt.Sprintf("versions of %s are %s", ref.Subject, strings.Join(known, ", ")))
}

// counts returns the number of events and the other non-zero counts of a summary.
func counts(s envelope.Summary) map[string]int {
	all := map[string]int{"invalid": s.Invalid, "unchecked": s.Unchecked, "redelivered": s.Redelivered, "aggregates": s.Aggregates, "unregistered": s.Unregistered}
	for name, n := range all {
		if n == 0 {
			delete(all, name)
		}
	}
	all["events"] = s.Events
	return all
}

// limitNotes describe what was not checked or not reported.
func limitNotes(s envelope.Summary, omitted int) []string {
	var notes []string
	add := func(n int, format string, args ...any) {
		if n > 0 {
			notes = append(notes, fmt.Sprintf(format, append([]any{n}, args...)...))
		}
	}
	add(s.Plain, "records without an envelope, checked against their schema only: %d")
	add(s.Quarantined, "quarantined events, whose faults do not fail the run: %d")
	add(s.Corrections, "corrections of quarantined events: %d")
	add(s.Stubs, "stubs of quarantined events, of which only the order was checked: %d")
	cloud := s.CloudEvents
	add(cloud.ByDataSchema, "CloudEvents checked against the schema that their dataschema names: %d")
	add(cloud.ByWireHeader, "CloudEvents checked against the schema that their wire header names: %d")
	add(cloud.ByType, "CloudEvents checked against the latest version of their type: %d")
	add(cloud.ByCaller, "CloudEvents checked against the schema that --subject or --reader names: %d")
	add(cloud.Whole, "CloudEvents whose schema was read as that of the whole event, not of the data: %d")
	add(cloud.Tombstones, "CloudEvents without a value (tombstones), of which only the attributes were checked: %d")
	add(cloud.Unordered, "CloudEvents whose order was not checked: %d; it needs an aggregate, and the version that envelope.cloudevents.version-attribute names")
	if s.Forgotten > 0 {
		add(cloud.Unordered, "CloudEvents whose id was compared only with the last %[2]d events: %[1]d", s.Window)
	}
	add(omitted, "findings omitted: %d; a report holds at most %d of each severity", MaxFindings)
	add(s.Unverified, "%d events have an old aggregate version and an id outside the window of %d recent ids: they may be redeliveries or conflicts", s.Window)
	add(s.Untracked, "events whose order was not checked because there are too many aggregates: %d")
	add(s.Unordered, "events whose order was not checked because they lack a valid id, aggregate or version: %d")
	return notes
}
