package laws_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
)

// A grammar is definitions that refer to each other: each is a choice of objects,
// and each object requires members of some definitions.
type grammar [][][]int

// productive reports whether the first definition has a finite value, by the
// least fixpoint.
func (g grammar) productive() bool {
	has := make([]bool, len(g))
	for range g {
		for i, choice := range g {
			has[i] = slices.ContainsFunc(choice, func(members []int) bool {
				return !slices.ContainsFunc(members, func(d int) bool { return !has[d] })
			})
		}
	}
	return has[0]
}

func (g grammar) schema() *evctl.Schema {
	var definitions []string
	for i, choice := range g {
		var branches []string
		for k, members := range choice {
			all := []string{fmt.Sprintf(`{"anyOf":[{"required":["a%d"]},{"required":["b%d"]}],"not":{"required":["c%[2]d"]}}`, i, k)}
			for n, d := range members {
				all = append(all, fmt.Sprintf(`{"required":["m%d%d"],"properties":{"m%[1]d%[2]d":{"$ref":"#/$defs/%[3]d"}}}`, k, n, d))
			}
			branches = append(branches, `{"allOf":[`+strings.Join(all, ",")+`]}`)
		}
		definitions = append(definitions, fmt.Sprintf(`"%d":{"type":"object","anyOf":[%s]}`, i, strings.Join(branches, ",")))
	}
	return latest(`{"$ref":"#/$defs/0","$defs":{` + strings.Join(definitions, ",") + `}}`)
}

// TestRecursionIsTheLeastFixpoint asks whether recursive definitions allow any
// event: what a proof assumes of a definition inside itself may turn out false.
func TestRecursionIsTheLeastFixpoint(t *testing.T) {
	grammar{{{2, 3}}, {{0}}, {{4}, {3}}, {{0}, {2}}, {{}, {0}}}.check(t) // 3 is met inside 0 and 2, and again once 2 has a value
	const last = 4
	choice := rapid.SliceOfN(rapid.SliceOfN(rapid.IntRange(0, last), 1, 2), 1, 3)
	rapid.Check(t, func(t *rapid.T) {
		g := grammar(rapid.SliceOfN(choice, last, last).Draw(t, "grammar"))
		append(g, [][]int{{}, {0}}).check(t)
	})
}

func (g grammar) check(t rapid.TB) {
	want := evctl.Compatible
	if g.productive() {
		want = evctl.Incompatible
	}
	j, err := engine.Compare(context.Background(), g.schema(), version(false), []evctl.Direction{evctl.Backward}, strict)
	if err != nil || j.Verdict != want {
		t.Fatalf("%v: got %s, %v, want %s", g, j.Verdict, err, want)
	}
}
