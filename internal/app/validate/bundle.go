package validate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/schema/unenforced"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// Bundle writes every local version, its references and the validation settings into one
// archive for [envelope.FromBundle]. With a remote registry it includes the schema ids.
// For base, see [sources.OpenStoreOn]. The warnings name what a producer cannot validate.
func Bundle(ctx context.Context, cfg *config.Config, base string) (bundle []byte, warnings []string, err error) {
	if cfg == nil {
		return nil, nil, nothingToBundle(nil)
	}
	if err := resolveRules(cfg); err != nil {
		return nil, nil, err
	}
	if repo, err := git.Open(ctx, cfg.Root); err == nil { // version files need no git
		defer repo.Close()
		if err := sources.RequireCheckout(ctx, cfg, repo); err != nil {
			return nil, nil, err
		}
	}
	store, err := sources.OpenStoreOn(ctx, cfg, base)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	if store.Local == nil {
		return nil, nil, nothingToBundle(nil)
	}
	versions, err := store.LocalVersions(ctx)
	if err != nil {
		return nil, nil, err
	}
	if warnings, err = unreadParts(ctx, store.Local.Registry); err != nil {
		return nil, nil, err
	}
	if len(versions) == 0 {
		return nil, nil, nothingToBundle(warnings)
	}
	for i, v := range versions {
		named := *v
		named.Registry = cmp.Or(v.Registry, bundlefile.DefaultRegistry)
		versions[i] = &named
	}
	for _, subject := range faultyProvisional(ctx, cfg, store.Local.Registry, versions) {
		versions = slices.DeleteFunc(versions, func(v *evctl.Schema) bool { return v.Subject == subject })
		warnings = append(warnings, fmt.Sprintf("not in the bundle: %s cannot validate events, and no entry of schemas names it", subject))
	}
	if cfg.Registry.Remote() {
		warnings = append(warnings, idWarnings(ctx, versions, store.Local.Types())...)
		ofTopics, err := topicVersions(ctx, store, versions)
		if err != nil {
			return nil, nil, err
		}
		versions = append(versions, ofTopics...)
	}
	if bundle, err = envelope.BundleSchemas(versions, producerOptions(cfg, store.Local)); err != nil {
		return nil, nil, err
	}
	warnings = append(warnings, sources.ShadowedLayouts(cfg)...)
	warnings = append(warnings, logicalWarnings(ctx, cfg, versions)...)
	if note := unenforced.Note(versions); note != "" {
		warnings = append(warnings, note)
	}
	failures, err := compileBundle(ctx, bundle)
	return bundle, append(warnings, failures...), err
}

// faultyProvisional returns the provisional subjects that do not compile, which must not stop a bundle.
func faultyProvisional(ctx context.Context, cfg *config.Config, local *dir.Registry, versions []*evctl.Schema) (subjects []string) {
	versions = slices.DeleteFunc(slices.Clone(versions), func(v *evctl.Schema) bool { return !local.Provisional(v.Subject) })
	bundle, err := envelope.BundleSchemas(versions, envelope.Options{Semantics: cfg.Semantics.Evctl()})
	if err != nil {
		return nil // the whole bundle fails likewise
	}
	_, loaded, _ := loadBundle(ctx, bundle)
	for _, p := range loaded.Problems {
		subjects = append(subjects, p.Ref.Subject)
	}
	return subjects
}

func nothingToBundle(reasons []string) error {
	return usage.Errorf(sources.ConfigureHint, "%s", strings.Join(append([]string{"no schema to bundle"}, reasons...), "; "))
}

// producerOptions returns the settings that apply to a producer.
func producerOptions(cfg *config.Config, local *sources.Catalog) envelope.Options {
	options := sources.EnvelopeOptions(cfg, local)
	if cfg.Envelope.CloudEvents.Accept == nil { // a producer needs an explicit choice
		options.CloudEvents.Accept = false
	}
	options.Rules = refuseLogicalValues(options.Rules)
	maps.DeleteFunc(options.Rules, func(rule string, _ evctl.Severity) bool { return !strings.HasPrefix(rule, "envelope/") })
	return options
}

// unreadParts names the files and messages that give no version. An invalid subject.yaml is
// an error, because without its settings a producer would validate against another schema.
func unreadParts(ctx context.Context, local *dir.Registry) (warnings []string, _ error) {
	findings, err := local.Findings(ctx)
	if err != nil {
		return nil, err
	}
	unread := []string{rules.UnreadableFile.ID, rules.StrayFile.ID, rules.NotChecked.ID}
	for _, f := range append(findings, local.Unchecked(nil, nil)...) {
		role, _ := local.Role(f.Position.File)
		isReceivedOnly := f.Rule == rules.NotChecked.ID && f.Severity != evctl.Error
		switch {
		case f.Rule == rules.InvalidSettings.ID && f.Key == "": // a key means one entry of a readable file
			return nil, usage.Errorf("correct the file: its settings are part of the bundle", "%s: %s", f.Position, f.Message)
		case isReceivedOnly:
		case slices.Contains(unread, f.Rule), role == dir.Skipped:
			warnings = append(warnings, fmt.Sprintf("not in the bundle: %s: %s", f.Position, f.Message))
		}
	}
	return warnings, nil
}

// compileBundle loads a bundle as a producer does, and names the versions that do not compile.
// A topic whose subject the bundle lacks is an error, since all its records would fail.
func compileBundle(ctx context.Context, bundle []byte) (failures []string, _ error) {
	files, loaded, err := loadBundle(ctx, bundle)
	if err != nil {
		return nil, err
	}
	for _, p := range loaded.Problems {
		v, err := files.Get(ctx, p.Ref)
		if err != nil {
			return nil, usage.Errorf("evctl registry ls lists subjects and versions", "envelope.topics names the unknown subject %s", p.Ref)
		}
		failures = append(failures, fmt.Sprintf("%s cannot validate events: %v", versionName(v), cmp.Or(resolve.ConversionError(v), p.Err)))
	}
	if len(loaded.Superseded) > 0 {
		failures = append(failures, supersededNote(loaded.Superseded))
	}
	return failures, nil
}

// HasProblems reports whether the latest version of a subject does not compile. A schema with a
// declared reference to outside the repository has no fault to repair, so it counts only with requireAll.
func HasProblems(ctx context.Context, bundle []byte, requireAll bool) bool {
	files, loaded, err := loadBundle(ctx, bundle)
	return err != nil || slices.ContainsFunc(loaded.Problems, func(p envelope.LoadProblem) bool {
		v, err := files.Get(ctx, p.Ref)
		return requireAll || err != nil || len(v.Opaque) == 0
	})
}

func loadBundle(ctx context.Context, bundle []byte) (files *envelope.Files, loaded envelope.LoadReport, err error) {
	if files, err = envelope.FromBundle(bundle); err != nil {
		return nil, loaded, err
	}
	options := files.Options()
	options.Logger = slog.New(slog.DiscardHandler)
	options.LoadObserver = func(r envelope.LoadReport) { loaded = r }
	_, err = envelope.NewValidator(ctx, files, options)
	return files, loaded, cmp.Or(err, ctx.Err())
}

func supersededNote(refs []evctl.SchemaRef) string {
	var names []string
	for _, ref := range refs {
		ref.Registry = ""
		names = append(names, ref.String())
	}
	return "these earlier versions do not compile, so their events fail: " + strings.Join(names, ", ")
}
