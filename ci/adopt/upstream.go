package adopt

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/pin"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// findUpstream finds the submodules with schemas, and the bundles that were written elsewhere.
func (s *Survey) findUpstream(ctx context.Context, files fs.FS, submodules []string) {
	cfg := &config.Config{Root: s.Root}
	none, _ := dir.Open(nil, dir.Layout{})
	own, _ := dir.Open(s.schemas.files, s.schemas.layout) // the plan has opened this layout
	known, vendored := own.Subjects(), regexp.MustCompile(`(^|/)(vendor|third[_-]party|googleapis)(/|$)`)
	isNew := func(subject string) bool { return !slices.Contains(known, subject) }
	for _, place := range slices.Concat(submodules, sources.Matches(cfg, files, "**/*.zip")) {
		bundle, _ := bundlefile.Find(files, place)
		isLibrary := vendored.MatchString(place) && s.first(place+"/evctl.yaml") == ""
		isBundle := bundle != nil || path.Base(place) == "contracts.zip" // only its name tells a truncated bundle
		if !isBundle && (isLibrary || !slices.Contains(submodules, place)) || discover.TestFolder(place) != "" {
			continue
		}
		cfg.Upstream = []string{place}
		theirs, err := sources.NewCatalog(ctx, cfg, none, files, nil)
		if hinted, ok := err.(interface{ Hints() []string }); ok {
			s.upstreamLines = append(s.upstreamLines, fmt.Sprintf("not read: %v; %s", err, strings.Join(hinted.Hints(), "; ")))
			continue
		}
		isWrittenHere := func(subject string) bool {
			versions, _ := theirs.Versions(ctx, subject)
			return bundle != nil && s.first(versions[len(versions)-1].File) != ""
		}
		subjects := theirs.Subjects()
		if !slices.ContainsFunc(subjects, isNew) || slices.ContainsFunc(subjects, isWrittenHere) {
			continue
		}
		s.upstreamLines = append(s.upstreamLines, text.Count(len(subjects), "upstream subject", "upstream subjects")+" in "+place)
		if anywhere := "**/" + config.Literal(path.Base(place)); bundle == nil {
			known, s.needsSubmodules = append(known, subjects...), true
		} else if len(sources.Matches(cfg, files, anywhere)) == 1 {
			place = anywhere // the file may move with the code that embeds it
		}
		s.upstream = append(s.upstream, place)
	}
}

// planUpstream adds the key upstream to the configuration, and lets the new jobs check submodules out.
func (s *Survey) planUpstream(p *Plan, ref string) {
	key := "upstream: " + strings.ReplaceAll(fmt.Sprintf("%q", s.upstream), `" "`, `", "`)
	if s.ConfigFile == "" {
		p.Files[0].Text += "\n# Bundles and submodules with schemas that another repository owns.\n" + pin.FitConfig(key, ref) + "\n"
	} else if !s.hasStep(s.ConfigFile, "upstream:") {
		p.Notes = append(p.Notes, Note{s.ConfigFile, key, "to check code and contracts against the schemas of another repository, add"})
	}
	for i, f := range p.Files {
		if s.needsSubmodules {
			f.Text = regexp.MustCompile(`(?m)^( +)fetch-depth: 0.*\n`).ReplaceAllString(f.Text, "${0}${1}submodules: true\n")
			p.Files[i].Text = regexp.MustCompile(`(?m)^( +)GIT_DEPTH: "0".*\n`).ReplaceAllString(f.Text, "${0}${1}GIT_SUBMODULE_STRATEGY: normal\n")
		}
	}
}
