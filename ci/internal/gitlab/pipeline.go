// Package gitlab reads a team's GitLab CI configuration, to tell in which pipelines a job can run
// without changing which jobs guard a merge. If a merge request has a pipeline of its own, GitLab
// ignores the branch's pipeline. So an added job must never be the cause of a merge request pipeline.
package gitlab

import (
	"cmp"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// File is where a configuration starts.
const File = ".gitlab-ci.yml"

// A Config is File with its local includes.
type Config struct {
	Err error // of the first local file that is no valid YAML

	files   []yamldoc.Node  // an earlier file overrides a later one
	jobs    map[string]bool // true if no include above the job has a condition
	partial bool            // some file could not be read, or counts only under a condition
}

// Read reads the configuration without one of its includes.
func Read(files fs.FS, without string) *Config {
	c := &Config{jobs: map[string]bool{}}
	if _, err := fs.Stat(files, File); err == nil {
		c.read(files, File, true, map[string]bool{without: true})
	}
	return c
}

func (c *Config) read(files fs.FS, file string, isCertain bool, seen map[string]bool) {
	if seen[file] {
		return
	}
	seen[file] = true
	docs, err := yamldoc.ParseAll(file, discover.Read(files, file))
	if err != nil || len(docs) == 0 {
		c.partial, c.Err = true, cmp.Or(c.Err, err)
		return
	}
	root := docs[len(docs)-1].Root() // a header with inputs may come first
	c.files = append(c.files, root)
	for _, entry := range root.Entries() {
		if isJob(entry) {
			c.jobs[entry.Key] = c.jobs[entry.Key] || isCertain
		}
	}
	for _, include := range slices.Backward(listOf(root.Get("include"))) {
		glob := strings.TrimPrefix(cmp.Or(include.Get("local").Text(), include.Text()), "/")
		matches, _ := discover.Glob(files, []string{glob})
		isMissing := len(matches) == 0 && !seen[glob]
		hasCondition := include.Get("rules").Exists()
		c.partial = c.partial || isMissing || hasCondition
		for _, other := range slices.Backward(matches) {
			c.read(files, other, isCertain && !hasCondition, seen)
		}
	}
}

func isJob(e yamldoc.Entry) bool {
	keywords := []string{"default", "include", "variables", "workflow", "image", "cache"}
	return e.Value.IsMapping() && !strings.HasPrefix(e.Key, ".") && !slices.Contains(keywords, e.Key)
}

// listOf returns the items of a key that takes a list or one item.
func listOf(n yamldoc.Node) []yamldoc.Node {
	if n.IsMapping() || n.Text() != "" {
		return []yamldoc.Node{n}
	}
	return n.Items()
}

func textsOf(n yamldoc.Node) (texts []string) {
	for _, item := range listOf(n) {
		texts = append(texts, item.Text())
	}
	return texts
}

func (c *Config) get(keys ...string) yamldoc.Node {
	for _, file := range c.files {
		if value := file.Get(keys...); value.Exists() {
			return value
		}
	}
	return yamldoc.Node{}
}

// Stages returns the declared stages.
func (c *Config) Stages() []string { return textsOf(c.get("stages")) }

// inherited returns a key of a job, or of a job that it extends. The key is not known if it may
// come from a job that was not read.
func (c *Config) inherited(job, key string) (value yamldoc.Node, known bool) {
	seen := map[string]bool{}
	for stack := []string{job}; len(stack) > 0; {
		last := len(stack) - 1
		job, stack = stack[last], stack[:last]
		if value = c.get(job, key); value.Exists() || !c.get(job).Exists() {
			return value, value.Exists()
		}
		if !seen[job] {
			stack = append(stack, textsOf(c.get(job, "extends"))...)
		}
		seen[job] = true
	}
	return value, true
}

// VisitScripts passes each job's script, or the job's name if the script was not read. An optional job stops no merge.
func (c *Config) VisitScripts(visit func(script string, isOptional bool)) {
	for job := range c.jobs {
		get := func(key string) yamldoc.Node {
			value, _ := c.inherited(job, key)
			return value
		}
		isOptional := get("allow_failure").Text() == "true" || get("when").Text() == "manual" || max(c.jobRuns(job, request()), c.jobRuns(job, branch())) == no
		for _, rule := range c.flatten(get("rules")) {
			isOptional = isOptional || rule.Get("allow_failure").Text() == "true" && request().evaluate(rule.Get("if").Text()) != no
		}
		visit(cmp.Or(strings.Join(textsOf(get("script")), "\n"), job), isOptional)
	}
}

// A Place says in which pipelines an added job runs before a merge. With neither kind, the job must
// have no rules: it then runs wherever a workflow that could not be read puts the team's plain jobs.
type Place struct {
	Requests, Branches bool
	Unsure             bool // a merge request may have a pipeline without the added job
	OnlyAfterMerge     bool // the workflow allows no pipeline before a merge
}

// Place returns the pipelines that the team has already. A team without jobs gets branch
// pipelines, which is where its first job will run.
func (c *Config) Place() Place {
	requestJobs, branchJobs := c.someJobRuns(request()), c.someJobRuns(branch())
	requests, branches := c.workflowAllows(request()), c.workflowAllows(branch())
	switch {
	case requests == no && branches == no:
		return Place{Branches: true, OnlyAfterMerge: true}
	case requests == no || requestJobs == no:
		return Place{Branches: true}
	case requestJobs == yes, min(branches, branchJobs) == no:
		fallsBack := requests == maybe && branches != no && branchJobs == yes
		return Place{Requests: true, Branches: fallsBack}
	case c.partial:
		return Place{Unsure: true}
	}
	return Place{Branches: true, Unsure: true}
}
