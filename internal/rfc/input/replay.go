package input

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
)

// ReplayPrefix begins the name of a replay topic.
const ReplayPrefix = "replay."

// A ReplayRequest asks for archived events to be published again.
type ReplayRequest struct {
	Source           string // the topic whose archive is read
	Target           Setting[string]
	Rate             Setting[int] // events per second
	HonorsQuarantine Setting[bool]
	Position         evctl.Position
	Err              error // why the file cannot be read
}

// Judge applies RPL-001, for the rule and for evctl replay. Live says whether a contract uses the
// target as a live topic. The request passes if both results are empty.
func (r ReplayRequest) Judge(live bool) (unsafe, doubt string) {
	var problems []string
	target := r.Target.Value
	if target == "" {
		problems = append(problems, "target_topic is missing")
	} else if target == r.Source || live {
		problems = append(problems, fmt.Sprintf("target_topic %s is a live topic, want a new topic %sNAME", target, ReplayPrefix))
	}
	if !r.HonorsQuarantine.Value {
		problems = append(problems, "honor_quarantine_list is not true")
	}
	if r.Rate.Value <= 0 {
		problems = append(problems, "max_events_per_second is not a positive number")
	}
	switch {
	case len(problems) > 0:
		return fmt.Sprintf("unsafe replay of %s: %s", r.Source, strings.Join(problems, "; ")), ""
	case !strings.HasPrefix(target, ReplayPrefix):
		return "", fmt.Sprintf("consumers in other repositories may read %s; use a topic %sNAME", target, ReplayPrefix)
	}
	return "", ""
}
