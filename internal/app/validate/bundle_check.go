package validate

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry/dir"
)

// StaleParts says how the bundle in a file differs from a fresh result of [Bundle]. Compression,
// spacing and line ends do not count, nor does an id that the file lacks: a push creates ids after the commit.
func StaleParts(ctx context.Context, cfg *config.Config, file string, fresh []byte) ([]string, error) {
	data, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return []string{"the file does not exist"}, nil
	}
	if err != nil {
		return nil, err
	}
	got, err := envelope.FromBundle(data)
	if err != nil {
		return []string{err.Error()}, nil
	}
	want, err := envelope.FromBundle(fresh)
	if err != nil {
		return nil, err
	}
	workTree, err := dir.Open(sources.WorkTree(ctx, cfg), sources.Layout(cfg))
	if err != nil {
		return nil, err
	}
	if local, close, err := sources.OpenLocal(ctx, cfg); err == nil { // a bundle may come from a remote registry alone
		workTree.Follow(local, nil)
		if err := close(); err != nil {
			return nil, err
		}
	}
	c := bundleComparison{workTree: workTree, withIDs: cfg.Registry.Remote()}
	var stale []string
	if !sameSettings(cfg, got.Options(), want.Options()) {
		stale = append(stale, "the validation settings have changed")
	}
	for _, v := range c.compare(ctx, got, bundledVersions(ctx, want)) {
		stale = append(stale, v.Message)
	}
	return stale, nil
}

// sameSettings accepts a bundle that lacks what earlier releases did not store, so
// that an upgrade of evctl makes no bundle stale.
func sameSettings(cfg *config.Config, got, want envelope.Options) bool {
	if _, isSet := cfg.Rules[rules.PayloadLogicalValue.ID]; !isSet {
		got.Rules = refuseLogicalValues(got.Rules)
	}
	if got.Modes == nil && got.RegistryContext == "" { // see missingSettings
		got.Modes, got.RegistryContext = want.Modes, want.RegistryContext
	}
	return reflect.DeepEqual(got, want)
}

// missingSettings warns of the differences that leave the bundle in a file fresh.
func missingSettings(ctx context.Context, file string, fresh []byte) []string {
	settings := func(bundle []byte) (all []any) {
		if files, err := envelope.FromBundle(bundle); err == nil {
			all = []any{files.Options().Modes, files.Options().RegistryContext}
			for _, v := range slices.DeleteFunc(bundledVersions(ctx, files), func(v *evctl.Schema) bool { return !v.Retired }) {
				all = append(all, versionName(v))
			}
		}
		return all
	}
	if data, _ := os.ReadFile(file); reflect.DeepEqual(settings(data), settings(fresh)) { // StaleParts has read the file
		return nil
	}
	return []string{"the bundle lacks the current compatibility modes, retired versions or registry context; write it again so that validators apply them"}
}

// missingIDs warns of the needed ids that a fresh bundle has, and the bundle in a file lacks.
func missingIDs(ctx context.Context, file string, fresh []byte) []string {
	data, _ := os.ReadFile(file) // StaleParts has read the file
	stored := namesWithIDs(ctx, data)
	missing := slices.DeleteFunc(namesWithIDs(ctx, fresh), func(name string) bool { return slices.Contains(stored, name) })
	if len(missing) == 0 {
		return nil
	}
	return []string{"the bundle lacks the ids of " + strings.Join(missing, ", ") + "; write it again only if a validator reads it without the registry option"}
}

// namesWithIDs lists the versions of a readable bundle that have an id and need it.
func namesWithIDs(ctx context.Context, bundle []byte) (names []string) {
	files, err := envelope.FromBundle(bundle)
	if err != nil {
		return nil
	}
	for _, v := range bundledVersions(ctx, files) {
		if sources.HasID(v) && needsID(files.Options(), v) {
			names = append(names, versionName(v))
		}
	}
	return append(names, remoteOnlyNames(bundle)...)
}

// needsID reports whether a writer without a registry can refuse a record for the lack of a
// version's id. Otherwise the topic's subject or the event's type finds the schema.
func needsID(options envelope.Options, v *evctl.Schema) bool {
	for _, topic := range options.Topics {
		if topic.Plain && topic.Subject == "" {
			return true
		}
	}
	isBinaryEnvelope := v.Format != evctl.JSON && bytes.Contains(v.Text, []byte("aggregate_version"))
	return isBinaryEnvelope || options.Rules[rules.HeaderKnown.ID] >= evctl.Error
}

// remoteOnlyNames lists the versions of a readable bundle that only the remote registry has.
func remoteOnlyNames(bundle []byte) (names []string) {
	b, _ := bundlefile.Read(bundle)
	for _, v := range b.Versions {
		if v.Registry == bundlefile.RemoteOnly {
			names = append(names, "the remote registry's "+versionName(v))
		}
	}
	return names
}

type bundleComparison struct {
	workTree *dir.Registry // without history
	withIDs  bool
}

// A StaleVersion is a difference between a bundle and the registry.
type StaleVersion struct{ Subject, Message string }

func (c bundleComparison) compare(ctx context.Context, got *envelope.Files, want []*evctl.Schema) (stale []StaleVersion) {
	wanted := map[string]bool{}
	for _, v := range want {
		if c.workTree.Provisional(c.subjectOf(v)) && !slices.Contains(got.Subjects(), v.Subject) {
			continue
		}
		wanted[versionName(v)] = true
		stored, _ := got.Get(ctx, evctl.SchemaRef{Subject: v.Subject, Version: v.Version})
		if difference := c.difference(ctx, stored, v); difference != "" {
			stale = append(stale, StaleVersion{v.Subject, versionName(v) + " " + difference})
		}
	}
	for _, v := range bundledVersions(ctx, got) {
		if wanted[versionName(v)] {
			continue
		}
		line := versionName(v) + " is not in the registry"
		if c.workTree.InPlace(v.Subject) {
			line += "; a merge makes one version of a branch's edits, so on a branch pass --base"
		}
		stale = append(stale, StaleVersion{v.Subject, line})
	}
	return stale
}

// difference completes a sentence about a version, or returns "". got may be nil.
func (c bundleComparison) difference(ctx context.Context, got, want *evctl.Schema) string {
	switch {
	case got == nil:
		return "is missing"
	case !sameschema.SameText(got, want):
		return "has changed"
	case c.withIDs && sources.HasID(got) && !sources.SameIDs(got, want):
		return "has another id in the remote registry"
	case c.isSuperseded(ctx, want):
		// The commit of the next version changes which state of its references the registry shows.
		// That commit must not make its own bundle stale.
		return ""
	case got.Message != want.Message:
		return "stands for another message"
	case !maps.EqualFunc(got.Refs, want.Refs, sameschema.SameText):
		return "has a reference that has changed"
	}
	return ""
}

// isSuperseded reports whether a version is an earlier content of a file edited in place.
func (c bundleComparison) isSuperseded(ctx context.Context, v *evctl.Schema) bool {
	subject := c.subjectOf(v)
	if !c.workTree.InPlace(subject) {
		return false
	}
	current, err := c.workTree.Get(ctx, evctl.SchemaRef{Subject: subject})
	return err == nil && !sameschema.SameText(current, v)
}

func bundledVersions(ctx context.Context, files *envelope.Files) (all []*evctl.Schema) {
	for _, subject := range files.Subjects() {
		versions, _ := files.Versions(ctx, subject) // a bundle is read as a whole
		all = append(all, versions...)
	}
	return all
}

func versionName(v *evctl.Schema) string { return v.Subject + "@" + strconv.Itoa(v.Version) }

// subjectOf returns the work tree's name for a version's subject. Without the history, a name
// that two files claim has its folder.
func (c bundleComparison) subjectOf(v *evctl.Schema) string {
	if c.workTree.InPlace(v.Subject) {
		return v.Subject
	}
	subject, _ := c.workTree.SubjectOf(v.File)
	return subject
}
