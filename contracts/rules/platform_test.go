package rules_test

import (
	"maps"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/hidden"
)

// addPlatformInputs makes an archive's folder base the base branch and its folder replays
// the replay requests, and adds the retry loops that lint would see.
func addPlatformInputs(o *contracts.Options, fsys fstest.MapFS, loops map[string]int) {
	inputs, base := hidden.Of(o), fstest.MapFS{}
	for _, name := range slices.Sorted(maps.Keys(fsys)) {
		if rest, ok := strings.CutPrefix(name, "base/"); ok {
			base[rest], inputs.Base = fsys[name], base
			delete(fsys, name)
		}
		if strings.HasPrefix(name, "replays/") {
			inputs.ReplayFiles = append(inputs.ReplayFiles, name)
		}
	}
	for _, method := range slices.Sorted(maps.Keys(loops)) {
		inputs.Code.Retries = append(inputs.Code.Retries, codefacts.Retry{Position: evctl.Position{File: "bank.go", Line: 9, Column: 2},
			Function: "shop.charge", Attempts: loops[method], Calls: []codefacts.Call{{Effect: "request", Method: method}}})
	}
}
