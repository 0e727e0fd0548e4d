package gitlab

import (
	"maps"
	"slices"
)

// schedule is a scheduled pipeline of the default branch.
func schedule(branch string) event {
	e := newEvent("schedule", branch, "", "branches", "schedules", branch)
	e.variables["$CI_COMMIT_REF_NAME"] = branch
	e.variables["$CI_DEFAULT_BRANCH"] = branch
	delete(e.variables, "$CI_OPEN_MERGE_REQUESTS")
	return e
}

// Scheduled returns the sorted jobs that a schedule may start, given the possible names of the default branch.
// Manual jobs count: such a job can block the pipeline, or need a job that is kept out.
// Scheduled also reports whether an include may hold more such jobs.
func (c *Config) Scheduled(branches ...string) (jobs []string, more bool) {
	started := map[string]bool{}
	for _, branch := range branches {
		e := schedule(branch)
		if c.workflowAllows(e) == no {
			continue
		}
		more = c.partial
		for job := range c.jobs {
			if c.jobRuns(job, e) != no {
				started[job] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(started)), more
}
