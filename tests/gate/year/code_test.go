package year

import (
	"bytes"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"text/template"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/tests/support/evctltest"
)

var (
	codeSeeds  = flag.Int("code-seeds", 1, "the number of years for each language")
	codeRounds = flag.Int("code-rounds", 1, "how often a service's year has each step")
)

// A language says how a service is built, and how its lint is switched on.
type language struct {
	name     string            // of the template in testdata
	program  string            // the test skips without this program
	compile  func(*repository) // nil if lint reads the source
	settings string            // for evctl.yaml; empty if lint is on by default
	isBasic  bool              // lint knows neither payload types nor transactions
}

var languages = []language{
	{name: "go", program: "go"},
	{name: "java", program: "javac", compile: compileJava, settings: "lint: {jvm: {enabled: true, strict: true}}\n"},
	{name: "python", program: "python3", isBasic: true},
}

func compileJava(r *repository) {
	sources, err := filepath.Glob(filepath.Join(r.dir, "src/main/java/shop/*.java"))
	r.must(err)
	options := strings.Fields("-J-XX:TieredStopAtLevel=1 -J-XX:+UseSerialGC -g -proc:none -implicit:none -sourcepath lib -d target/classes")
	r.mustRun("javac", append(options, sources...)...)
}

func TestHarmlessYearOfCode(t *testing.T) {
	binary := evctltest.Path(t)
	for _, l := range languages {
		for seed := *firstSeed; seed < *firstSeed+*codeSeeds; seed++ {
			t.Run(fmt.Sprintf("%d-%s", seed, l.name), func(t *testing.T) {
				if _, err := exec.LookPath(l.program); err != nil {
					t.Skipf("needs %s in PATH", l.program)
				}
				t.Parallel()
				y := codeYear{repository: newRepository(t, binary), language: l, service: newService(seed, *codeRounds)}
				y.mustRun("go", "telemetry", "off") // a background process would write into the home folder during its removal
				y.adopt()
				nextStep, nextMerge := shuffled(y.service.random, codeSteps), shuffled(y.service.random, merges)
				for number := range *codeRounds * len(codeSteps) {
					s, m := nextStep(), nextMerge()
					t.Logf("step %d: %s, by %s", number+1, s.name, m.name)
					y.propose(s)
					y.checkPullRequest()
					y.checkPlantedDualWrite()
					y.merge(m)
					y.build(y.service)
					y.evctl("check", "--all") // the nightly job
				}
				y.checkWayOut()
			})
		}
	}
}

// A codeYear applies the changes of a service to its repository.
type codeYear struct {
	*repository
	language language
	service  *service
}

func (y codeYear) render(s *service) map[string]string {
	archive, err := template.ParseFiles(filepath.Join("testdata", y.language.name+".tmpl"))
	y.must(err)
	var text bytes.Buffer
	y.must(archive.Execute(&text, s))
	files := map[string]string{}
	for _, file := range txtar.Parse(text.Bytes()).Files {
		files[file.Name] = string(file.Data)
	}
	return files
}

func (y codeYear) build(s *service) {
	y.write(y.render(s))
	if y.language.compile != nil {
		y.language.compile(y.repository)
	}
}

func (y codeYear) writeSchema() {
	if y.language.isBasic {
		return
	}
	y.evctl("registry", "new", "order.placed", "--from-type", "shop.Placed")
}

// adopt runs evctl init, switches lint on and writes the event's schema. No later pull request may report the service's findings.
func (y codeYear) adopt() {
	y.build(y.service)
	y.commit("Before evctl")
	y.evctl("init")
	y.git("hook", "run", "pre-commit") // fails if init wrote no hook
	y.commit("Adopt evctl")
	if y.language.settings != "" {
		config := filepath.Join(y.dir, "evctl.yaml")
		y.must(os.WriteFile(config, append(y.read(config), y.language.settings...), 0o644))
		y.evctl("check", "--baseline", "write")
		y.commit("Switch lint on")
	}
	y.writeSchema()
	y.service.HasSchema = true
	y.build(y.service)
	rules := []string{"lint/dual-write", "lint/undecided"}
	if !y.language.isBasic {
		y.commit("The first schema")
		rules = append(rules, "lint/publish-in-tx")
	}
	all := y.check("--all")
	for _, rule := range rules {
		if !slices.ContainsFunc(all.Findings, func(f finding) bool { return f.Rule == rule }) {
			y.t.Fatalf("the service starts without a finding of %s:\n%s", rule, all.text)
		}
	}
}

func (y codeYear) propose(s codeStep) {
	y.git("switch", "-qC", "change")
	s.change(y.service)
	y.build(y.service)
	if s.changesType {
		y.writeSchema()
	}
	y.commit(s.name)
}

// checkPullRequest requires a pass that names no finding.
func (y codeYear) checkPullRequest() {
	result := y.check()
	if result.exitCode != 0 {
		y.t.Fatalf("the pull request exits with %d:\n%s", result.exitCode, result.text)
	}
	for _, output := range []string{result.text, result.comment} {
		if slices.ContainsFunc(result.Findings, func(f finding) bool { return strings.Contains(output, f.Rule) }) {
			y.t.Errorf("the pull request is not silent:\n%s", output)
			return
		}
	}
}

// checkPlantedDualWrite adds a dual write to the pull request, requires that no other finding is an error, and removes the dual write.
func (y codeYear) checkPlantedDualWrite() {
	const name = "Planted"
	y.build(y.service.withDualWrite(name))
	result := y.check()
	stopped := slices.DeleteFunc(result.Findings, func(f finding) bool {
		return !f.isOwn() || f.Severity != "error" || !strings.HasPrefix(f.Rule, "lint/")
	})
	if result.exitCode != 1 || len(stopped) != 1 || stopped[0].Rule != "lint/dual-write" || !strings.Contains(stopped[0].Message, name) {
		y.t.Errorf("the dual write in %s is not lint's only error; exit code %d:\n%s", name, result.exitCode, result.text)
	}
	y.write(y.render(y.service))
}

// checkWayOut requires that the printed comment, at the printed line, settles a new dual write.
func (y codeYear) checkWayOut() {
	y.git("switch", "-qC", "change")
	y.build(y.service.withDualWrite("Planted"))
	output := y.check().text
	offer := regexp.MustCompile(`(?m)^([^:\s]+):.*\[lint/dual-write\]\n(?: .*\n)*   ignore  above line (\d+): (.*)`).FindStringSubmatch(output)
	if offer == nil {
		y.t.Fatalf("no comment is offered:\n%s", output)
	}
	file, comment := offer[1], offer[3]
	line, err := strconv.Atoi(offer[2])
	y.must(err)
	lines := slices.Insert(strings.Split(y.files[file], "\n"), line-1, comment)
	y.must(os.WriteFile(filepath.Join(y.dir, file), []byte(strings.Join(lines, "\n")), 0o644))
	if y.language.compile != nil {
		y.language.compile(y.repository)
	}
	if output := y.evctl("check"); !strings.Contains(output, "lint/dual-write is ignored") {
		y.t.Errorf("the comment is not shown:\n%s", output)
	}
}
