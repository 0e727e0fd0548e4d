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

// Import copies the source into the store and verifies the copy. It writes nothing if the
// source cannot be read to the end, or if the store contradicts it.
func Import(ctx context.Context, o Options) (err error) {
	remote, err := confluent.Open(confluent.Config{URLs: []string{o.URL}, Timeout: time.Minute}.Environment(o.Getenv))
	if err != nil {
		return usage.Wrap(err, "")
	}
	want, err := read(ctx, client{"source", remote.Transport()}, nil, o.Progress)
	if err != nil {
		return err
	}
	registry, err := server.Open(ctx, server.Options{Store: o.Store, Decider: compat.New()})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, registry.Close()) }()
	return copyTo(ctx, client{"target", inProcess{registry}}, want, o)
}

func copyTo(ctx context.Context, target client, want *snapshot, o Options) error {
	scopes := slices.Sorted(maps.Keys(want.settings))
	have, err := read(ctx, target, scopes, o.Progress)
	if err != nil {
		return err
	}
	if found := conflicts(want, have); len(found) > 0 {
		return usage.Wrap(listError("nothing was copied, because of conflicts", found), "import into an empty store, or delete the conflicting versions permanently")
	}
	notes := want.adapt(have)
	w := writer{client: target, want: want, have: have, importing: map[string]bool{}}
	copied, err := w.write(ctx, o.Progress)
	if err != nil {
		return fmt.Errorf("%w\nthe copy is incomplete: run the command again to continue", err)
	}
	if have, err = read(ctx, target, scopes, o.Progress); err != nil {
		return err
	}
	if found := differences(want, have); len(found) > 0 {
		return listError("the copy differs from the source", found)
	}
	for _, k := range want.keys() {
		if theirs, ours := want.versions[k].guid, have.versions[k].guid; theirs != "" && theirs != ours {
			notes = append(notes, fmt.Sprintf("%s: the GUID is %s, and was %s", k, ours, theirs))
		}
	}
	for _, note := range notes {
		escape.Linef(o.Out, "%s", note)
	}
	escape.Linef(o.Out, "subjects: %d, versions: %d, copied now: %d; the copy is verified", want.subjects, len(want.versions), copied)
	return nil
}

// configKeys are the settings that the registry server keeps.
const configKeys = "compatibility alias normalize validateFields validateNewSchemas validateRules compatibilityGroup " +
	"compatibilityPolicy defaultMetadata overrideMetadata defaultRuleSet overrideRuleSet"

// adapt turns the source's settings into the target's, and returns notes on those that are skipped or replaced.
func (s *snapshot) adapt(have *snapshot) (notes []string) {
	s.dropInheritedModes()
	for _, scope := range slices.Sorted(maps.Keys(s.settings)) {
		want, had := s.settings[scope], have.settings[scope]
		if scope == prefixOf(scope) { // a context always has a config
			for _, config := range []map[string]any{s.settings[""].config, had.config} {
				if want.config == nil {
					want.config = config
				}
			}
			if scope == "" {
				want.mode = cmp.Or(want.mode, "READWRITE")
			}
			s.settings[scope] = want
		}
		for _, name := range slices.Sorted(maps.Keys(want.config)) {
			if !slices.Contains(strings.Fields(configKeys), name) {
				notes = append(notes, fmt.Sprintf("%s: skipped the unknown setting %s", scopeName(scope), name))
				delete(want.config, name)
			}
		}
		if !want.equal(had) && had.String() != "" && had.mode != "IMPORT" {
			notes = append(notes, fmt.Sprintf("%s: settings changed from %s to %s", scopeName(scope), had, cmp.Or(want.String(), "none")))
		}
	}
	return notes
}

func scopeName(scope string) string { return cmp.Or(scope, "the registry") }

// conflicts lists what a copy would overwrite, and the ids that stand for two schemas.
func conflicts(want, have *snapshot) (found []string) {
	type holder struct {
		where string
		content
	}
	holders := map[schemaID]holder{}
	for _, k := range have.keys() {
		v := have.versions[k]
		holders[schemaID{prefixOf(k.subject), v.ID}] = holder{k.String() + " in the target", v.content}
	}
	for _, k := range want.keys() {
		v, had := want.versions[k], have.versions[k]
		other, taken := holders[schemaID{prefixOf(k.subject), v.ID}]
		switch {
		case had != nil && had.ID != v.ID:
			found = append(found, fmt.Sprintf("%s has id %d in the source and id %d in the target", k, v.ID, had.ID))
		case taken && v.difference(other.content) != "":
			found = append(found, fmt.Sprintf("%s has id %d, like %s, but differs in its %s", k, v.ID, other.where, v.difference(other.content)))
		case had != nil && had.deleted && !v.deleted:
			found = append(found, fmt.Sprintf("%s is deleted in the target but not in the source", k))
		case !taken:
			holders[schemaID{prefixOf(k.subject), v.ID}] = holder{k.String() + " in the source", v.content}
		}
	}
	return found
}

// differences lists what the target lacks. It may have more than the source.
func differences(want, have *snapshot) []string {
	found := conflicts(want, have)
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
