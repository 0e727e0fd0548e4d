package ci

import (
	"strings"
	"testing"
)

func TestTryForecastsUnlessToldOtherwise(t *testing.T) {
	t.Parallel()
	r := newRepo(t).commit("paid.avsc", `"long"`).commit("paid.avsc", `"string"`)
	for _, skips := range []bool{false, true} {
		trial, err := Try(t.Context(), Options{Dir: r.root, NoForecast: skips})
		trial.Subjects = 1 // counted only for a given configuration
		said := strings.Join(trial.Lines(), "\n")
		if err != nil || strings.Contains(said, "would have stopped 1") == skips {
			t.Errorf("NoForecast %t: %v\n%s", skips, err, said)
		}
	}
}
