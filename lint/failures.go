package lint

import (
	"fmt"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/defect"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// failures records the parts of an analysis that have panicked. Several goroutines may call run.
type failures struct {
	mu       sync.Mutex
	findings []evctl.Finding
	places   []Place
}

// run does the work of a part, such as a package or a rule. A panic makes the part undecided.
func (x *failures) run(part string, at evctl.Position, work func()) {
	err := defect.Catch(work)
	if err == nil {
		return
	}
	reason := fmt.Sprintf("the analysis of %s failed: %v", part, err)
	f := rules.Undecided.At(at, "undecided: %s", reason)
	f.Subject, f.Path, f.Remedy, f.Confidence = part, string(Failed), defect.Remedy, link.High.String()
	x.mu.Lock()
	defer x.mu.Unlock()
	x.findings = append(x.findings, f)
	x.places = append(x.places, Place{Kind: Failed, Position: at, Text: reason})
}

// addTo adds the failures to a judgement.
func (x *failures) addTo(j *judgement) {
	if len(x.findings) == 0 {
		return
	}
	j.Findings = slices.DeleteFunc(j.Findings, isUnusedIgnore) // the failed part may use the directive
	j.Findings = append(j.Findings, x.findings...)
	j.Uncovered = append(j.Uncovered, x.places...)
}
