package rules

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
)

var mrg001 = evctl.Rule{
	ID:       "rfc/mrg-001",
	Severity: evctl.Error,
	Aliases:  []string{"MRG-001"},
	Doc: `A store of idempotency records spans regions without a home region for each record.

Replication is asynchronous, so a retry in another region acts again. Set multiRegion.homing to tenant or entity.
A store spans regions if it has multiRegion or a global flavor, or if org.regions lists several and the service names none.

- Clause: MRG-001, DEFAULT ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract
- Confidence: exact for what is declared`,
}

func checkMrg001(s *target, v *verdict.Sheet) {
	name := s.Spec.Idempotency.Record.Store
	store, at := s.Spec.Stores[name], s.Position("spec", "stores", name, "multiRegion")
	spans := at != s.Position("spec", "stores", name, "") || strings.Contains(strings.ToLower(store.Engine+store.Flavor), "global") ||
		len(s.run.Regions) > 1 && s.Metadata.Region == ""
	v.On(name, s.MoneyMoving())
	switch homing := store.MultiRegion.Homing; {
	case name == "" || !spans:
		v.NotApplicable(at, "no record store spans regions")
	case homing == "tenant" || homing == "entity":
		v.Pass(at, "records are homed by %s", homing)
	default:
		v.Fail(at, "record store %s spans regions without homing; set multiRegion.homing to tenant or entity", name)
	}
}
