package waive

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/lint/jvm"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// recordable returns the findings that an existing baseline may gain: those of the base branch's
// files, from an analysis that the change switches on or an upgrade extends. The others are zero values.
// The result is nil if the baseline cannot grow.
func (w *Waiver) recordable(ctx context.Context, found []evctl.Finding, known *baseline.File, isFirst bool) ([]evctl.Finding, error) {
	revealed, pythonErr := gocode.RevealedInPython(ctx, w.out, known)
	extended, err := w.revealedByUpgrade(ctx)
	maySwitchOn := w.Policy.ConfigChanged || len(revealed) > 0 || isFirst // after init, git may not track the configuration yet
	if err := cmp.Or(pythonErr, err); err != nil || !maySwitchOn && len(extended)+len(w.registryPast) == 0 {
		return nil, err
	}
	isSwitchedOn := func(f evctl.Finding) bool {
		return w.registryPast[f.ID()] || extended[f.ID()] || extended[f.Repeats] || maySwitchOn && w.isSwitchedOn(f, revealed)
	}
	onBase, err := w.onBaseBranch(ctx, finding.Filter(found, isSwitchedOn))
	if err != nil {
		return nil, err
	}
	recordable := make([]evctl.Finding, len(found))
	for i, f := range found {
		if isSwitchedOn(f) {
			recordable[i], onBase = onBase[0], onBase[1:]
		}
	}
	return recordable, nil
}

// isSwitchedOn reports whether the base branch lacks the analysis that gives a finding.
func (w *Waiver) isSwitchedOn(f evctl.Finding, revealed map[string]bool) bool {
	base, head, file := w.Policy.Approval, w.Policy.Config, f.Position.File
	isAboutCode := finding.Family(f) == "lint" || finding.Family(f) == "rfc"
	switch {
	case f.Rule == lintrules.Incomplete.ID || f.Rule == lintrules.NotAnalysed.ID: // an entry would hide unchecked code
		return false
	case base.Severity(f.Rule, evctl.Error) == evctl.Off, isAboutCode && base.Lint.Excludes(file):
		return true
	case isAboutCode && path.Ext(file) == ".go":
		return !slices.Equal(base.Lint.Packages, head.Lint.Packages) && !w.mayMatch(base.Lint.Packages, file)
	case isAboutCode && change.IsPython(file):
		return head.Lint.Python.Enabled && (!base.Lint.Python.Enabled || revealed[f.ID()] || revealed[f.Repeats])
	case !isAboutCode || !jvm.IsSource(file) || !head.Lint.JVM.Enabled:
		return false
	case !base.Lint.JVM.Enabled || base.Lint.JVM.Excludes(file):
		return true
	}
	extended := w.out.Code.JVM.Extended
	needsStrict := extended[f.ID()] || extended[f.Repeats] || f.Rule == lintrules.PayloadMismatch.ID
	return needsStrict && head.Lint.JVM.Strict && !base.Lint.JVM.Strict
}

// mayMatch reports whether the patterns of lint.packages may cover a Go file. A pattern is relative to
// the root or to the file's module. Only go list can expand other patterns, so those count as a match.
func (w *Waiver) mayMatch(patterns []string, file string) bool {
	module := change.Nearest(file, func(folder string) bool { return change.Exists(w.Change.Head.Files, path.Join(folder, "go.mod")) })
	for _, pattern := range patterns {
		relative, isTree := strings.CutSuffix(pattern, "/...")
		if !strings.HasPrefix(relative, ".") || strings.Contains(relative, "...") {
			return true
		}
		for _, folder := range []string{path.Clean(relative), path.Join(module, relative)} {
			if path.Dir(file) == folder || isTree && change.IsBelow(file, folder) {
				return true
			}
		}
	}
	return len(patterns) == 0
}
