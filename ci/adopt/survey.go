// Package adopt is internal to evctl: it surveys a repository and plans the files that
// `evctl init` writes.
//
// Call [Look], show the [Survey], then [Survey.Plan] for the files that are
// missing, and [Survey.Write] to write them. By default, no existing file is changed;
// the plan says what to add to it by hand. The package reports no finding: the
// caller runs ci.Try with the configuration.
//
// Test data is whatever lies in a folder such as test, fixtures, src/integrationTest or Shop.Tests,
// except below src/main. Buf's categories FILE and PACKAGE do not become the level source: buf
// breaking already protects generated code, and a renamed message breaks no event. A .proto file
// that no buf.yaml covers counts as wire_json.
package adopt

import (
	"context"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/propose"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
)

// Survey is what a repository holds that matters to evctl.
type Survey struct {
	Root       string // absolute
	ConfigFile string // evctl.yaml or .evctl.yaml, if there is one
	// Registries are folders laid out REGISTRY/SUBJECT/VERSION.ext, by the
	// folder above them, such as schemas: [events].
	Registries map[string][]string
	Versions   int            // files inside Registries
	Loose      map[string]int // other schema files that need a pattern, by that pattern
	Documents  []string       // OpenAPI documents
	Today      time.Time      // the day of the survey
	Codeowners string         // path, if there is one
	HooksDir   string         // absolute, where git looks for hooks
	Framework  string         // pre-commit, husky, lefthook, or "" for plain git
	Host       string         // github, gitlab, or ""
	Committed  bool           // HEAD has ConfigFile

	options  Options
	gitDir   string // absolute
	origin   string // the remote's address
	gitURL   string // of the company's copy of evctl; may be empty
	branch   string // the default branch; empty if it is not known
	releases string // a glob of the tags that look like releases; empty if there are none
	compile  string // the command that compiles the Java and Kotlin code; empty if there is none
	python   bool   // there is a service in Python
	schemas  *schemaPlan
	services *propose.Result

	upstream, upstreamLines []string // the entries of that key, and what the survey says of them
	needsSubmodules         bool
}

// Options are the team's choices.
type Options struct {
	NoContracts bool // search for no service, and plan no contract
	EditHooks   bool // add the hook to the existing file of a hook manager

	// KeepChoices plans no file of the work tree once the configuration is committed,
	// except for the parts that Contracts, Jobs and Hook ask for.
	KeepChoices           bool
	Contracts, Jobs, Hook bool

	GitURL string // the copy of evctl to name, also in the jobs and hooks that exist
	Binary string // the absolute path of the evctl that a clone's own hook runs if the PATH has none
}

// Look surveys the repository that dir lies in.
func Look(ctx context.Context, dir string) (*Survey, error) { return LookWith(ctx, dir, Options{}) }

// LookWith is [Look] with options.
func LookWith(ctx context.Context, dir string, o Options) (*Survey, error) {
	repo, err := git.Open(ctx, dir, git.Offline)
	if err != nil {
		return nil, err
	}
	defer repo.Close()
	s := &Survey{Root: repo.Root(), Registries: map[string][]string{}, Loose: map[string]int{}, Today: time.Now(), options: o}
	if s.HooksDir, err = repo.HooksDir(ctx); err != nil {
		return nil, err
	}
	if s.gitDir, err = git.CommonDir(ctx, repo); err != nil {
		return nil, err
	}
	tags, err := git.TagNames(ctx, repo)
	if err != nil {
		return nil, err
	}
	s.releases = git.ReleaseGlob(tags)
	s.origin = repo.Origin(ctx)
	s.Host = host(s.Root, s.origin)
	s.ConfigFile = s.first(discover.ConfigNames()...)
	s.Committed = isCommitted(ctx, repo, s.ConfigFile)
	if s.gitURL, err = s.chooseGitURL(); err != nil {
		return nil, err
	}
	s.Codeowners = s.first(".github/CODEOWNERS", "CODEOWNERS", "docs/CODEOWNERS", ".gitlab/CODEOWNERS")
	s.Framework = s.hookManager()
	s.branch = git.DefaultBranch(ctx, repo)
	files := git.WithoutIgnored(ctx, s.Root, confined.Dir(s.Root))
	s.compile = compileCommand(files)
	s.python = codefacts.HasPythonService(files)
	submodules := slices.Sorted(maps.Keys(git.TrackedIn(ctx, s.Root).Submodules))
	git.HideSubmodules(repo, submodules)
	if s.schemas, err = planSchemas(ctx, repo, git.Visible(repo, files)); err != nil {
		return nil, err
	}
	if err := s.schemas.addSearch(); err != nil {
		return nil, err
	}
	s.findUpstream(ctx, files, submodules)
	s.schemas.files = files // references may lead into submodules
	if err := s.schemas.addOrigins(ctx); err != nil {
		return nil, err
	}
	if layout := s.schemas.layout; layout.Dir != "" {
		s.Registries[layout.Dir], s.Versions = []string{layout.Name}, s.schemas.versions
	}
	maps.Copy(s.Loose, s.schemas.counts)
	if o.NoContracts {
		return s, nil
	}
	return s, s.findServices(ctx, files)
}

func host(root, origin string) string {
	switch {
	case exists(filepath.Join(root, ".github")), strings.Contains(origin, "github"):
		return "github"
	case exists(filepath.Join(root, ".gitlab-ci.yml")), strings.Contains(origin, "gitlab"):
		return "gitlab"
	}
	return ""
}

func exists(file string) bool {
	_, err := os.Lstat(file)
	return err == nil
}

func (s *Survey) first(names ...string) string {
	for _, name := range names {
		if exists(filepath.Join(s.Root, filepath.FromSlash(name))) {
			return name
		}
	}
	return ""
}
