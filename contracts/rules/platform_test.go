package rules_test

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// addPlatformInputs makes an archive's folder base the base branch and its folder replays
// the replay requests, and adds the retry loops that lint would see.
func addPlatformInputs(o *contracts.Options, fsys fstest.MapFS, loops map[string]int) {
	base := fstest.MapFS{}
	for _, name := range slices.Sorted(maps.Keys(fsys)) {
		if rest, ok := strings.CutPrefix(name, "base/"); ok {
			base[rest], o.Base = fsys[name], base
			delete(fsys, name)
		}
		if strings.HasPrefix(name, "replays/") {
			o.ReplayRequests = append(o.ReplayRequests, name)
		}
	}
	if len(loops) == 0 {
		return
	}
	o.Lint = cmp.Or(o.Lint, &service.Lint{})
	code := codefacts.Open(o.Lint.Facts)
	for _, method := range slices.Sorted(maps.Keys(loops)) {
		code.Retries = append(code.Retries, codefacts.Retry{Position: evctl.Position{File: "bank.go", Line: 9, Column: 2},
			Function: "shop.charge", Attempts: loops[method], Calls: []codefacts.Call{{Effect: "request", Method: method}}})
	}
	o.Lint.Facts = codefacts.Seal(code)
}
