// Package year tests that harmless changes pass in silence long after evctl init, with no edit of evctl.yaml.
// The one exception is a moved team folder of numbered files: the path of evctl init makes that folder a part of the name.
// After each change, a break of a consumer's field cannot be accepted, and a removed field cannot return with another type.
// A colleague merges each change with a conflict. Some years have a bare PATH, and some a checkout with CRLF.
// Each seed draws a series of pull requests from the table of steps. Fifteen seeds cover each layout with each format:
//
//	go -C tests test -count=1 -timeout 1h ./gate/year -seeds 15 -steps 52
//
// Services in Go, Java and Python have their own steps. The flags -code-seeds and -code-rounds give them more and longer years.
//
// To repeat one seed and keep its repository, add -first-seed N -seeds 1 -artifacts.
package year

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

var (
	seeds     = flag.Int("seeds", len(layouts), "the number of years")
	firstSeed = flag.Int("first-seed", 0, "the seed of the first year")
	stepCount = flag.Int("steps", len(steps), "the number of pull requests in a year")
)

func TestHarmlessYear(t *testing.T) {
	binary := evctltest.Path(t)
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		p := newProject(seed)
		t.Run(fmt.Sprintf("%d-%s%s", seed, p.layout.name, p.format.extension), func(t *testing.T) {
			t.Parallel()
			y := year{repository: newRepository(t, binary), project: p}
			y.setUpLaptop(seed)
			y.adopt()
			y.declareConsumer()
			nextStep, nextMerge := shuffled(p.random, steps), shuffled(p.random, merges)
			for number := range *stepCount {
				s, m := nextStep(), nextMerge()
				t.Logf("step %d: %s, by %s", number+1, s.name, m.name)
				y.git("branch", "-f", "colleague", "main")
				y.propose(s)
				y.checkPullRequest(s)
				y.checkPlantedBreak()
				if s.affectsNames {
					y.checkGuards()
				}
				y.merge(m)
				p.publish()
				y.evctl("check", "--all") // the nightly job
				y.checkColleague()
				y.git("switch", "-qC", "change")
				y.checkGuards()
			}
		})
	}
}

// A year applies the changes of a project to its repository.
type year struct {
	*repository
	project *project
}

// adopt runs evctl init on a history that has a break, which no later pull request may report.
func (y year) adopt() {
	for _, change := range []func(*project){(*project).editReadme, (*project).removeOldField, (*project).addField, (*project).retypeField} {
		change(y.project)
		y.write(y.project.files())
		y.commit("Before evctl")
	}
	y.project.publish()
	y.evctl("init")
	y.git("hook", "run", "pre-commit") // fails if init wrote no hook
	y.commit("Adopt evctl")
}

func (y year) propose(s step) {
	y.git("switch", "-qC", "change")
	s.change(y.project)
	y.write(y.project.files())
	if l := y.project.layout; s.affectsNames && l.hasVersions() && l.hasFolders() && y.project.root == l.root {
		y.keepNames()
	}
	if s.accepted {
		y.evctl("accept", "--reason", "intended")
	}
	y.commit(s.name)
}

// reportedField matches a field in a comment, but neither its parent in a path nor a key of an example.
var reportedField = regexp.MustCompile(`(field\d+x)"? `)

// checkPullRequest requires a pass that reports nothing but the step's own change.
func (y year) checkPullRequest(s step) {
	result := y.check()
	if result.exitCode != 0 {
		y.t.Fatalf("the pull request exits with %d:\n%s", result.exitCode, result.text)
	}
	diff := y.git("diff", "--unified=0", "main")
	layout := y.project.layout
	leavesFirstRoot := y.project.root != layout.root && strings.Contains(diff, "diff --git a/"+layout.root+"/")
	isSilent := !s.accepted
	for _, f := range result.Findings {
		switch {
		case !f.isOwn(), s.accepted && f.Accepted != nil && strings.Contains(diff, f.Location.File):
		case leavesFirstRoot && layout.hasVersions() && f.isUnmatchedPath():
			isSilent = false // only the move that empties the pattern of evctl init gets the warning
		default:
			y.t.Errorf("unexpected finding: %s: %s: %s [%s]", f.Location.File, f.Severity, f.Message, f.Rule)
		}
	}
	for _, match := range reportedField.FindAllStringSubmatch(result.comment, -1) {
		if name := match[1]; !strings.Contains(diff, name) {
			y.t.Fatalf("the comment names %s, which the pull request does not change:\n%s", name, result.comment)
		}
	}
	if isSilent && strings.Count(result.text, "\n") > 3 {
		y.t.Errorf("the passing check prints more than three lines:\n%s", result.text)
	}
}

// checkPlantedBreak adds a break to the pull request, requires that the break is stopped, and removes the break.
func (y year) checkPlantedBreak() {
	files, broken := y.project.filesWithBreak()
	y.t.Logf("planted break: %s", broken)
	y.write(files)
	result := y.check()
	found := slices.ContainsFunc(result.Findings, func(f finding) bool {
		return f.isOpenBreak() && f.Location.File == broken
	})
	if result.exitCode != 1 || !found {
		y.t.Fatalf("the break in %s is not stopped as incompatible; exit code %d:\n%s", broken, result.exitCode, result.text)
	}
	y.write(y.project.files())
}
