package rules

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// Obx001 asks for events that cannot be lost or made up.
var Obx001 = evctl.Rule{
	ID:       "rfc/obx-001",
	Severity: evctl.Error,
	Aliases:  []string{"OBX-001"},
	Doc: `A service writes to its database and publishes to a broker as two separate steps (a dual write).

If the service crashes between the steps, either the change is stored and its event is lost, or the event is published
and the change is rolled back. A retry cannot fix this, because the caller does not know which step succeeded.

Insert the event into an outbox table in the same transaction as the change, and publish it with a relay or change data
capture.

For Go, this rule reports the results of ` + "`evctl lint`" + `. For other languages, list the SARIF output of another analyzer in
` + "`spec.evidence`" + `; its rules must be named ` + "`OBX-001`" + `, ` + "`lint/dual-write`" + ` or ` + "`lint/publish-in-tx`" + `. The clause passes if the
analyzer declares one of these rules and reports no result for it. With neither Go code nor SARIF, the verdict is
inconclusive.

- Clause: OBX-001, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract, Go code, SARIF
- Confidence: heuristic, like the code analysis`,
}

// dualWrites are the rules of the analysis that this one is a view of.
var dualWrites = []string{"lint/dual-write", "lint/publish-in-tx"}

func checkObx001(s *service.Service, v *verdict.Sheet) {
	at := s.Position("spec", "publishes")
	if len(s.Spec.Publishes) == 0 {
		v.NotApplicable(at, "the service publishes no events")
		return
	}
	v.On("", s.MoneyMoving())
	folder := path.Dir(s.File)
	found, looked := s.Reported(append([]string{"OBX-001", "rfc/obx-001"}, dualWrites...)...)
	for _, f := range found {
		if slices.Contains(dualWrites, f.Rule) { // others are told for every clause
			v.Fail(f.Position, "%s", f.Message)
		}
	}
	switch {
	case len(found) > 0:
		return
	case looked && (s.Org.Lint == nil || !covers(s.Org.Lint.Folders, folder)):
		v.Pass(at, "the analyzer in spec.evidence found no dual write")
		return
	case s.Org.Lint == nil:
		v.Inconclusive(at, "no Go code was analysed in this run")
		return
	case !covers(s.Org.Lint.Folders, folder):
		v.Inconclusive(at, "no Go code under %s was analysed", folder)
		return
	}
	for _, f := range s.Org.Lint.Findings {
		if within(f.Position.File, folder) && (f.Rule == dualWrites[0] || f.Rule == dualWrites[1]) {
			v.Fail(f.Position, "%s", f.Message).View(f.Rule)
			return
		}
	}
	v.Pass(at, "the analysis of Go code found no dual write")
}

// covers reports whether one of the folders holds what was analysed for folder.
func covers(analysed []string, folder string) bool {
	for _, one := range analysed {
		if within(one, folder) || within(folder, one) {
			return true
		}
	}
	return false
}

// within reports whether a file or folder is a folder, or lies below it.
func within(file, folder string) bool {
	return folder == "." || file == folder || strings.HasPrefix(file, folder+"/")
}
