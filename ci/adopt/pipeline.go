package adopt

import (
	"cmp"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

const gitLabFile = ".gitlab-ci.yml"

func (s *Survey) planPipeline(p *Plan, ref string) {
	switch s.Host {
	case "github":
		workflow := File{".github/workflows/evctl.yml", s.offerCompileStep(templates.Workflow(ref), 1), 0o644, "checks pull requests"}
		if s.branch != "" {
			workflow.Text = strings.Replace(workflow.Text, "[main, master]", "["+word(s.branch)+"]", 1)
			workflow.Why += ", and pushes to " + s.branch
		}
		s.offer(p, workflow, "")
		s.offer(p, File{".github/workflows/evctl-nightly.yml", s.offerCompileStep(templates.Nightly(ref), 2), 0o644, "checks everything once a night, with a dashboard"}, "")
	case "gitlab":
		const file = ".gitlab/evctl.gitlab-ci.yml"
		stage := chooseStage(s.stages(gitLabFile, map[string]bool{}))
		jobs := strings.ReplaceAll(templates.GitLab(ref), "stage: test", "stage: "+word(stage))
		s.offer(p, File{file, s.offerCompileJob(stage) + jobs, 0o644, "checks merge requests, and everything once a night, in the stage " + stage}, "")
		s.ask(p, Note{gitLabFile, "include:\n  - local: " + file, "include the jobs"}, uncommented+regexp.QuoteMeta(file))
	}
}

// word returns a name as a YAML string, which is in quotes if it could be a number.
func word(name string) string {
	if strings.IndexAny(name, "0123456789") == 0 {
		return strconv.Quote(name)
	}
	return scalar(name)
}

// stages returns the stages of a GitLab pipeline: the file's own, or else those of its last
// local include that has some.
func (s *Survey) stages(file string, seen map[string]bool) (stages []string) {
	if seen[file] {
		return nil
	}
	seen[file] = true
	files := os.DirFS(s.Root)
	docs, err := yamldoc.ParseAll(file, discover.Read(files, file))
	if err != nil || len(docs) == 0 {
		return nil
	}
	pipeline := docs[len(docs)-1].Root() // a header with inputs may come first
	for _, stage := range pipeline.Get("stages").Items() {
		stages = append(stages, stage.Text())
	}
	var included []string
	includes := pipeline.Get("include")
	for _, include := range append(includes.Items(), includes) { // a list, or one entry
		glob := cmp.Or(include.Get("local").Text(), include.Text())
		matches, _ := discover.Glob(files, []string{strings.TrimPrefix(glob, "/")})
		included = append(included, matches...)
	}
	for _, other := range slices.Backward(included) {
		if len(stages) == 0 {
			stages = s.stages(other, seen)
		}
	}
	return stages
}

// chooseStage prefers GitLab's default, then a stage of checks, then the first one.
// A pipeline does not run if all its jobs are in .pre or .post.
func chooseStage(stages []string) string {
	for _, pattern := range []string{`^test$`, `(?i)test|check|lint|verif|valid|quality`, `^[^.]`} {
		if at := slices.IndexFunc(stages, regexp.MustCompile(pattern).MatchString); at >= 0 {
			return stages[at]
		}
	}
	return "test"
}
