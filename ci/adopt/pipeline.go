package adopt

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/ci/internal/gitlab"
	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/internal/files/confined"
)

const (
	workflowFile   = ".github/workflows/evctl.yml"
	nightlyFile    = ".github/workflows/evctl-nightly.yml"
	gitLabFile     = gitlab.File
	gitLabJobsFile = ".gitlab/evctl.gitlab-ci.yml"
)

func (s *Survey) planPipeline(p *Plan, ref string) {
	switch s.Host {
	case "github":
		workflow := File{workflowFile, s.offerCompileStep(templates.Workflow(ref), 1), 0o644, "checks pull requests"}
		if s.branch != "" {
			workflow.Text = strings.Replace(workflow.Text, "[main, master]", "["+word(s.branch)+"]", 1)
			workflow.Why += ", and pushes to " + s.branch
		}
		s.offer(p, workflow)
		s.offer(p, File{nightlyFile, s.offerCompileStep(templates.Nightly(ref), 2), 0o644, "checks everything once a night, with a dashboard"})
	case "gitlab":
		s.planGitLab(p, ref)
	default:
		if !s.keepsChoices() || s.options.Jobs {
			p.Notes = append(p.Notes, Note{"CI", "evctl check", "no job is written, because neither GitHub nor GitLab was found; in a full clone, let your job run"})
		}
	}
}

func (s *Survey) planGitLab(p *Plan, ref string) {
	team := gitlab.Read(confined.Dir(s.Root), gitLabJobsFile)
	if team.Err != nil && s.first(gitLabJobsFile) == "" {
		why := "no job is written, because the pipeline cannot be read: " + team.Err.Error() + "; correct the file, and run"
		p.Notes = append(p.Notes, Note{gitLabFile, "evctl init --jobs", why})
		return
	}
	stage, place := chooseStage(team.Stages()), team.Place()
	jobs := strings.ReplaceAll(templates.GitLab(ref), "stage: test", "stage: "+word(stage))
	jobs, pipelines := placeJob(jobs, place)
	jobs = s.offerCompileJob(stage, place.Requests || place.Branches) + jobs
	s.offer(p, File{gitLabJobsFile, jobs, 0o644, "checks changes in " + pipelines + ", in the stage " + stage + ", and everything once a night"})

	include := Note{gitLabFile, "include:\n  - local: " + gitLabJobsFile, "include the jobs"}
	if s.hasStep(gitLabFile, "include:") {
		include.Why = "add the entry to your list of includes; a second key include would replace the first"
	} else if s.first(gitLabFile) == "" {
		include.Why = "include the jobs; if you use Auto DevOps, include its template too"
	}
	s.ask(p, include, uncommented+regexp.QuoteMeta(gitLabJobsFile))
	p.Notes = slices.Concat(p.Notes, s.notesOnSchedule(team), s.notesOn(place))
}

// scheduleRule keeps a job out of scheduled pipelines. A job without rules takes except, because
// a first rule that matches everything else would also start merge request pipelines.
const scheduleRule = `rules:  # in a job with rules, as the first rule
  - if: $CI_PIPELINE_SOURCE == "schedule"
    when: never
except: [schedules]  # instead, in a job without rules`

// notesOnSchedule names the team's jobs that the schedule of the nightly check would start.
func (s *Survey) notesOnSchedule(team *gitlab.Config) []Note {
	branches := []string{"main", "master"}
	if s.branch != "" {
		branches = []string{s.branch}
	}
	jobs, more := team.Scheduled(branches...)
	jobs = slices.DeleteFunc(jobs, func(job string) bool { return job == "evctl" || strings.HasPrefix(job, "evctl-") })
	if more {
		jobs = append(jobs, "any job of an include that was not read")
	}
	if len(jobs) == 0 {
		return nil
	}
	why := "for the nightly check can also start your jobs: " + strings.Join(jobs, ", ") +
		"; if the default branch has a schedule, the check runs in it, so change nothing; before you add one, keep each job out with"
	return []Note{{Path: "a pipeline schedule", Add: scheduleRule, Why: why}}
}

// notesOn tells the team where the job evctl may fail to guard a merge.
func (s *Survey) notesOn(place gitlab.Place) (notes []Note) {
	if s.first(gitLabJobsFile) != "" {
		asksForRequests := s.hasStep(gitLabJobsFile, uncommented+"merge_request_event")
		if asksForRequests && !place.Requests && !place.Unsure {
			why := "starts merge request pipelines without your own jobs, which then guard no merge; delete this file, and run"
			notes = append(notes, Note{gitLabJobsFile, "evctl init --jobs", why})
		}
		return notes
	}
	if place.OnlyAfterMerge {
		return []Note{{Path: gitLabFile, Why: "its workflow allows no pipeline before a merge, so evctl stops no merge request"}}
	}
	if !place.Requests {
		why := "are compared with the default branch; if you merge into another, name it in the CI/CD variable EVCTL_BASE_BRANCH"
		notes = append(notes, Note{Path: "branch pipelines", Why: why})
	}
	if place.Unsure {
		why := "your includes or rules may start some, and evctl stops no merge whose pipeline lacks the job evctl. " +
			"If your tests run there and that job does not, replace its rules or except with"
		notes = append(notes, Note{"merge request pipelines", requestRules(), why})
	}
	return notes
}

// requestRules returns the rules of the job evctl in the template.
func requestRules() string {
	parts := checkRules.FindStringSubmatch(templates.GitLab(""))
	return strings.TrimPrefix(parts[0], parts[1])
}

// checkRules matches the rules of the job evctl in the template, which are for merge request pipelines.
var checkRules = regexp.MustCompile(`(\nevctl:\n.*\n)(  rules:\n)((?:    .*\n)+)(    - if: .*) == \$CI_DEFAULT_BRANCH\n`)

// placeJob makes the job evctl run in the team's pipelines, and names those.
func placeJob(jobs string, place gitlab.Place) (text, pipelines string) {
	parts := checkRules.FindStringSubmatch(jobs)
	head, key, requests, branches := parts[1], parts[2], parts[3], parts[4]+"\n"
	rules := ""
	switch {
	case place.Requests && place.Branches:
		rules, pipelines = key+requests+branches, "merge request and branch pipelines"
	case place.Requests:
		return jobs, "merge request pipelines"
	case place.Branches:
		rules, pipelines = key+branches, "branch pipelines"
	default:
		rules, pipelines = "  except: [schedules, tags]\n", "branch pipelines, or where an included workflow puts your jobs"
	}
	return strings.Replace(jobs, parts[0], head+rules, 1), pipelines
}

// word returns a name as a YAML string, which is in quotes if it could be a number.
func word(name string) string {
	if strings.IndexAny(name, "0123456789") == 0 {
		return strconv.Quote(name)
	}
	return scalar(name)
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
