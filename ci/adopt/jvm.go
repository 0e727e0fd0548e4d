package adopt

import (
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/lint/jvm"
)

// compileCommand returns a command that compiles each outermost Maven or Gradle build, or "" if there is none.
func compileCommand(files fs.FS) string {
	builds, _ := discover.Glob(files, []string{"**/pom.xml", "**/*.gradle", "**/*.gradle.kts"}) // without a list, nothing is offered
	slices.SortStableFunc(builds, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	var folders, commands []string
	for _, file := range builds {
		folder := path.Dir(file)
		isNested := slices.ContainsFunc(folders, func(outer string) bool { return change.IsBelow(file, outer) })
		if isNested || !jvm.IsBuildFile(file) || !discover.IsLegal(file) { // a legal name needs no quotes in a shell
			continue
		}
		tool, wrapper, arguments := "gradle", "gradlew", "classes"
		if path.Base(file) == "pom.xml" {
			tool, wrapper, arguments = "mvn", "mvnw", "-B compile"
		}
		if change.Exists(files, path.Join(folder, wrapper)) {
			tool = "./" + wrapper
		}
		command := tool + " " + arguments
		if folder != "." {
			command = fmt.Sprintf("(cd ./%s && %s)", folder, command)
		}
		folders = append(folders, folder)
		commands = append(commands, command)
	}
	return strings.Join(commands, " && ")
}

func (s *Survey) jvmLines() []string {
	if s.compile == "" {
		return nil
	}
	return []string{"a Maven or Gradle build: to check its dual writes and payloads, set lint.jvm.enabled and lint.jvm.strict in evctl.yaml, and compile in CI before evctl runs"}
}

// offerCompileStep puts commented steps before evctl's action in the first jobs of a GitHub workflow.
func (s *Survey) offerCompileStep(workflow string, jobs int) string {
	if s.compile == "" {
		return workflow
	}
	const action = "      - uses: evctl/evctl/ci/templates/action@"
	steps := fmt.Sprintf(`      # With lint.jvm.enabled in evctl.yaml, compile first:
      # - uses: actions/setup-java@b6effb05e454b25005698d916606bdc6ffcbf961 # v5.7.0
      #   with: {distribution: temurin, java-version: 21}
      # - run: %s
`, s.compile)
	return strings.Replace(workflow, action, steps+action, jobs)
}

// offerCompileJob returns a commented GitLab job, whose classes reach evctl's jobs as artifacts.
func (s *Survey) offerCompileJob(stage string, hasRules bool) string {
	if s.compile == "" {
		return ""
	}
	image := "gradle:jdk21"
	if strings.Contains(s.compile, "mvn") {
		image = "maven:3-eclipse-temurin-21"
	}
	rules := "" // the job must start no pipeline of its own
	if hasRules {
		rules = "\n#   rules: [!reference [evctl, rules], !reference [evctl-nightly, rules]]"
	}
	return fmt.Sprintf(`# With lint.jvm.enabled in evctl.yaml, compile first: uncomment this job, and set
# "needs: [evctl-compile]" in the jobs that run evctl check and evctl report. Artifacts are
# older than the checkout, so begin their scripts with: find . -name '*.class' -exec touch {} +
# evctl-compile:
#   stage: %s
#   image: %s%s
#   script: [%q]
#   artifacts: {paths: ["**/target/classes", "**/target/generated-sources", "**/build/classes", "**/build/generated"]}

`, word(stage), image, rules, s.compile)
}
