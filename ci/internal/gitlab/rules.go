package gitlab

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

func (c *Config) workflowAllows(e event) answer {
	if rules := c.get("workflow", "rules"); rules.Exists() {
		return c.decide(rules, e)
	}
	if c.partial {
		return maybe
	}
	return yes
}

func (c *Config) someJobRuns(e event) answer {
	runs := no
	if c.partial {
		runs = maybe
	}
	for job := range c.jobs {
		if c.startsPipelines(job) {
			runs = max(runs, c.jobRuns(job, e))
		}
	}
	return runs
}

// startsPipelines is false for a job that may be absent or that only overrides an unread one, and
// in the stages that make no pipeline by themselves.
func (c *Config) startsPipelines(job string) bool {
	stage, _ := c.inherited(job, "stage")
	isWhole := !c.partial || c.hasAny(job, "script", "trigger", "run", "rules")
	return c.jobs[job] && isWhole && stage.Text() != ".pre" && stage.Text() != ".post"
}

// hasAny reports whether a job may have one of the keys.
func (c *Config) hasAny(job string, keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool {
		value, known := c.inherited(job, key)
		return value.Exists() || !known
	})
}

func (c *Config) jobRuns(job string, e event) answer {
	rules, known := c.inherited(job, "rules")
	if !known {
		return maybe
	}
	if rules.Exists() {
		return c.decide(rules, e)
	}
	runs := answerOf(slices.Contains(e.refs, "branches") || c.get("workflow", "rules").Exists())
	if only, _ := c.inherited(job, "only"); only.Exists() {
		runs = matchesRefs(only, e, runs)
	}
	if except, _ := c.inherited(job, "except"); except.Exists() {
		excepted := matchesRefs(except, e, maybe)
		if len(except.Entries()) > 1 { // any one key excepts the job
			excepted = maybe
		}
		runs = min(runs, excepted.not())
	}
	return runs
}

// matchesRefs evaluates only or except. A plain name stands for a base branch.
func matchesRefs(filter yamldoc.Node, e event, withoutRefs answer) answer {
	if filter.IsMapping() {
		refs := filter.Get("refs")
		if !refs.Exists() {
			return min(withoutRefs, maybe)
		}
		if len(filter.Entries()) > 1 {
			return min(matchesRefs(refs, e, withoutRefs), maybe)
		}
		filter = refs
	}
	matches := no
	for _, name := range textsOf(filter) {
		if slices.Contains(e.refs, name) {
			return yes
		}
		if ref, _, _ := strings.Cut(name, "@"); strings.HasPrefix(name, "/") || slices.Contains(e.refs, ref) {
			matches = maybe
		}
	}
	return matches
}

// decide evaluates a list of rules, of which the first match counts.
func (c *Config) decide(rules yamldoc.Node, e event) answer {
	runs := no
	for _, rule := range slices.Backward(c.flatten(rules)) {
		matches := yes
		if condition := rule.Get("if"); condition.Exists() {
			matches = e.evaluate(condition.Text())
		}
		if rule.Get("changes").Exists() || rule.Get("exists").Exists() {
			matches = min(matches, maybe)
		}
		switch {
		case !rule.IsMapping():
			runs = maybe
		case rule.Get("when").Text() == "never":
			runs = min(runs, matches.not())
		default:
			runs = max(runs, matches)
		}
	}
	return runs
}

// flatten resolves nested lists and !reference. What it cannot resolve is no mapping in the result.
func (c *Config) flatten(rules yamldoc.Node) []yamldoc.Node {
	const maxSteps = 1000
	list := []yamldoc.Node{rules}
	for at, steps := 0, 0; at < len(list) && steps < maxSteps; steps++ {
		switch items := list[at].Items(); {
		case len(items) == 0:
			at++
		case items[0].Text() != "":
			list[at] = c.get(textsOf(list[at])...)
		default:
			list = slices.Replace(list, at, at+1, items...)
		}
	}
	return list
}
