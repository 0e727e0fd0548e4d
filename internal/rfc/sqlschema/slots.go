package sqlschema

import (
	"regexp"
	"strings"

	"github.com/evctl/evctl"
)

// createSlots follows the calls in a lower-case statement that create a replication slot.
func (a *applier) createSlots(statement string) {
	if !strings.Contains(statement, "_replication_slot") {
		return
	}
	call := regexp.MustCompile(`pg_create_\w+_replication_slot\s*\(\s*(?:'(\w+)'\s*(?:,|::))?((?:[^();]|\([^()]*\))*)`)
	for _, m := range call.FindAllStringSubmatch(statement, -1) {
		if !strings.Contains(m[2], "'pgoutput'") {
			a.slots[m[1]] = a.at
		} else if m[1] != "" {
			delete(a.slots, m[1])
		}
	}
}

// OtherSlot returns where a migration may create a replication slot that pgoutput cannot read.
func (s *Schema) OtherSlot(name string) (at evctl.Position, found bool) {
	if at, found = s.slots[name]; !found {
		at, found = s.slots[""]
	}
	return at, found
}
