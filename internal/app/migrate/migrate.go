// Package migrate copies a Confluent-compatible registry into the store of the registry server.
// It reads both through the REST interface, so the same code takes the copy and verifies it.
package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/registry/confluent"
	"github.com/evctl/evctl/registry/server"
)

// Progress is told how many steps of a phase are done. Calls do not overlap.
type Progress func(phase string, done, total int)

// Options configure Import.
type Options struct {
	URL      string // of the source
	Getenv   func(string) string
	Store    string // see server.Options
	Out      io.Writer
	Progress Progress
}

// ErrChanged says that the copy is done, and that the output lists versions whose clients would fail after the move.
var ErrChanged = errors.New("not every live version keeps its id")

// Import copies the source into the store, verifies the copy and looks every live version up. It
// copies nothing if the source cannot be reached to the end, or if the store contradicts it. Until the copy
// is verified, the store gives out no id: an empty one from its opening, another from the first change.
func Import(ctx context.Context, o Options) (err error) {
	remote, err := confluent.Open(confluent.Config{URLs: []string{o.URL}, Timeout: time.Minute}.Environment(o.Getenv))
	if err != nil {
		return usage.Wrap(err, "")
	}
	source := client{"source", remote.Transport()}
	if err := source.get(ctx, "/subjects?limit=1", new([]string)); err != nil { // a wrong address or password creates no store
		return err
	}
	registry, err := server.Open(ctx, server.Options{Store: o.Store, Decider: compat.New()})
	if err != nil {
		return err
	}
	defer func() {
		if failure := registry.Close(); failure != nil && errors.Is(err, ErrChanged) {
			err = failure
		} else {
			err = errors.Join(err, failure)
		}
	}()
	return move(ctx, source, client{"target", inProcess{registry}}, o)
}

func move(ctx context.Context, source, target client, o Options) error {
	w := &writer{client: target}
	if err := w.markEmpty(ctx); err != nil {
		return err
	}
	want, err := read(ctx, source, nil, o.Progress)
	if err == nil {
		err = want.skipOdd(ctx, source)
	}
	if err != nil && w.marked && ctx.Err() == nil {
		err = errors.Join(err, w.finish(ctx))
	}
	if err != nil {
		return err
	}
	want.leaveMargins()
	want.foreign = isOtherProduct(ctx, source, want)
	if want.foreign {
		if err := w.setRegistryProfile(ctx, want); err != nil {
			return err
		}
	}
	copied, err := copyTo(ctx, target, want, o.Progress)
	if err != nil {
		return err
	}
	changed, err := prove(ctx, source, target, want, o.Progress)
	if err == nil {
		err = needProfile(ctx, target, want, o.Progress)
	}
	slices.Sort(want.notes)
	slices.Sort(want.lost)
	for _, line := range slices.Concat(want.notes, want.lost, changed) {
		escape.Linef(o.Out, "%s", line)
	}
	counts := fmt.Sprintf("subjects: %d, versions: %d, copied now: %d", want.subjects, len(want.versions), copied)
	if want.unsure {
		counts += "; not every id counter is known"
	}
	switch failing := len(want.lost) + len(changed); {
	case err != nil:
		return err
	case want.unread > 0:
		return fmt.Errorf("%s; the copy is incomplete, so the store gives out no id\n"+
			"run the command again once the source serves the listed versions; to do without them, send DELETE /mode/%s to the new server", counts, unfinished)
	case failing > 0:
		escape.Linef(o.Out, "%s; live versions that do not keep their id: %d", counts, failing)
		return ErrChanged
	}
	escape.Linef(o.Out, "%s; the copy is verified, and every live version keeps its id", counts)
	return nil
}

// copyTo writes a snapshot, reads it back, and returns the number of versions that it added.
func copyTo(ctx context.Context, target client, want *snapshot, progress Progress) (int, error) {
	w := writer{client: target, want: want}
	have, err := readCopy(ctx, target, want, progress)
	if err != nil {
		return 0, err
	}
	if found := conflicts(want, have); len(found) > 0 {
		return 0, usage.Wrap(listError("nothing was copied, because of conflicts", found), "import into an empty store, or delete the conflicting versions permanently")
	}
	want.adapt(have)
	if want.foreign {
		want.addSubjectProfiles()
	}
	w.have = have
	if err = w.write(ctx, progress); err == nil {
		have, err = readCopy(ctx, target, want, progress)
	}
	if err != nil {
		return 0, fmt.Errorf("%w\nthe copy is incomplete, so the store gives out no id: run the command again to continue", err)
	}
	if found := differences(want, have); len(found) > 0 {
		return 0, listError("the copy differs from the source", found)
	}
	for _, k := range want.keys() {
		v := want.versions[k]
		if part := v.difference(v.asStored()); part != "" {
			want.notef("%s is stored with a change in its %s", k, part)
		}
		if theirs, ours := v.guid, have.versions[k].guid; theirs != "" && theirs != ours {
			want.notef("%s: the GUID is %s, and was %s", k, ours, theirs)
		}
	}
	if want.unread > 0 {
		return w.copied, w.mark(ctx)
	}
	return w.copied, w.finish(ctx)
}

// configKeys are the settings that the registry server keeps.
const configKeys = "compatibility alias normalize validateFields validateNewSchemas validateRules compatibilityGroup " +
	"compatibilityPolicy defaultMetadata overrideMetadata defaultRuleSet overrideRuleSet profile"

// adapt turns the source's settings into the target's, and notes those that are skipped or replaced.
// A profile stays unless the source has one, since other registries have no such setting.
func (s *snapshot) adapt(have *snapshot) {
	s.dropInheritedModes()
	root := s.settings[""].config
	for _, scope := range slices.Sorted(maps.Keys(s.settings)) { // a context comes before its subjects
		want, had := s.settings[scope], have.settings[scope]
		if scope == prefixOf(scope) { // a context always has a config
			for _, config := range []map[string]any{root, had.config} {
				if want.config == nil {
					want.config = config
				}
			}
			if scope == "" {
				want.mode = cmp.Or(want.mode, "READWRITE")
			}
		}
		config := map[string]any{}
		if profile, ok := had.config["profile"]; ok {
			config["profile"] = profile
			if want.config == nil {
				want.inherit(s.settings[prefixOf(scope)])
			}
		}
		for name, value := range want.config {
			if slices.Contains(strings.Fields(configKeys), name) {
				config[name] = value
			} else {
				s.notef("%s: skipped the unknown setting %s", scopeName(scope), name)
			}
		}
		if want.config = nil; len(config) > 0 { // the target answers with a level for every config
			config["compatibility"] = cmp.Or(config["compatibility"], s.settings[prefixOf(scope)].config["compatibility"], had.config["compatibility"])
			want.config = config
		}
		s.settings[scope] = want
		if !want.equal(had) && had.String() != "" && had.mode != "IMPORT" {
			s.notef("%s: settings changed from %s to %s", scopeName(scope), had, cmp.Or(want.String(), "none"))
		}
	}
}

func scopeName(scope string) string { return cmp.Or(scope, "the registry") }

// conflicts lists what a copy would overwrite, and the ids that would stand for two schemas.
func conflicts(want, have *snapshot) (found []string) {
	holders := have.holders()
	for _, k := range want.keys() {
		v, had := want.versions[k], have.versions[k]
		other, taken := holders[schemaID{prefixOf(k.subject), v.ID}]
		switch {
		case had != nil && had.ID != v.ID:
			found = append(found, fmt.Sprintf("%s has id %d in the source and id %d in the target", k, v.ID, had.ID))
		case taken && v.asStored().difference(have.versions[other].content) != "":
			found = append(found, fmt.Sprintf("%s has id %d, like %s in the target, but differs in its %s", k, v.ID, other, v.difference(have.versions[other].content)))
		case had != nil && had.deleted && !v.deleted:
			found = append(found, fmt.Sprintf("%s is deleted in the target but not in the source", k))
		}
	}
	return found
}

// differences lists what the target lacks. It may have more than the source.
func differences(want, have *snapshot) []string {
	found := append(conflicts(want, have), lowCounters(want, have)...)
	for _, k := range want.keys() {
		if had := have.versions[k]; had == nil {
			found = append(found, fmt.Sprintf("%s is missing", k))
		} else if want.versions[k].deleted && !had.deleted {
			found = append(found, fmt.Sprintf("%s is not deleted", k))
		}
	}
	for _, scope := range slices.Sorted(maps.Keys(want.settings)) {
		if ours, theirs := have.settings[scope], want.settings[scope]; !ours.equal(theirs) {
			found = append(found, fmt.Sprintf("%s has the settings %s in place of %s", scopeName(scope), ours, theirs))
		}
	}
	return found
}

// maxListed bounds the lines of an error.
const maxListed = 20

func listError(heading string, lines []string) error {
	if more := len(lines) - maxListed; more > 0 {
		lines = append(lines[:maxListed], fmt.Sprintf("and %d more", more))
	}
	return fmt.Errorf("%s:\n  %s", heading, strings.Join(lines, "\n  "))
}
