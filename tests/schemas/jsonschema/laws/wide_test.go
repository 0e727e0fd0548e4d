package laws_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
)

// A wideBranch is an object with a property of its own, k and its number.
type wideBranch struct {
	own, common, gained string // sub-schemas; "": not declared
	beside              string // further keywords; # is the number
}

func (b wideBranch) text(number, idle int) string {
	properties := []string{`"k#":` + b.own}
	for name, sub := range map[string]string{"c": b.common, "n": b.gained} {
		if sub != "" {
			properties = append(properties, fmt.Sprintf("%q:%s", name, sub))
		}
	}
	for i := range idle {
		properties = append(properties, fmt.Sprintf(`"idle%d":{"type":"null"}`, i))
	}
	slices.Sort(properties)
	return strings.ReplaceAll(`{"properties":{`+strings.Join(properties, ",")+`}`+b.beside+`}`, "#", fmt.Sprint(number))
}

// TestWideWorld is TestSmallWorlds for what the search does with many properties
// and many branches only: a union, and the same after edits of one branch or of all.
func TestWideWorld(t *testing.T) {
	leaves := evenly([]string{`{"const":0}`, `{"type":"integer"}`, `{"type":["integer","object"]}`, `{"properties":{}}`, `{"properties":{"a":{"const":0}}}`})
	besides := evenly([]string{``, `,"required":["k#"]`, `,"additionalProperties":false`, `,"additionalProperties":false,"required":["k#"]`, `,"additionalProperties":false,"minProperties":1`})
	const either = `{"anyOf":[{"oneOf":[%[1]s],"properties":{"c":{"const":0},"n":false}},{"anyOf":[%[1]s],"required":["z"]}]}`
	w := world{events: fewMembers(3, []string{"c", "k0", "k1", "n", "z"}, `0`, `1`, `{"a":1}`)}
	for _, sem := range []evctl.Semantics{strict, lenient} {
		t.Run(string(sem.Policy), func(t *testing.T) {
			rapid.Check(t, func(t *rapid.T) {
				holder := evenly([]string{`{"oneOf":[%s]}`, `{"type":"object","oneOf":[%s]}`, `{"anyOf":[%s]}`, either}).Draw(t, "union")
				idle := 6 * small(t, 0, 1)
				branches := slices.Repeat([]wideBranch{{own: leaves.Draw(t, "own"), common: leaves.Draw(t, "common"), beside: besides.Draw(t, "beside")}}, 8)
				var versions []inhabitant
				for range 3 {
					var texts []string
					for i, b := range branches {
						texts = append(texts, b.text(i, idle))
					}
					versions = append(versions, w.inhabit(t, latest(fmt.Sprintf(holder, strings.Join(texts, ","))), sem))
					leaf, beside, what := leaves.Draw(t, "leaf"), besides.Draw(t, "beside"), small(t, 0, 3)
					for i := range []int{1, 8, 8}[small(t, 0, 2)] {
						b := &branches[i]
						*[]*string{&b.common, &b.gained, &b.own, &b.beside}[what] = []string{leaf, leaf, leaf, beside}[what]
					}
				}
				w.hold(t, versions, sem, "")
			})
		})
	}
}

// fewMembers lists null and the objects of at most so many of the names.
func fewMembers(most int, names []string, values ...string) []string {
	bySize := make([][]string, most+1)
	bySize[0] = []string{""}
	for _, name := range names {
		for size := most; size > 0; size-- {
			bySize[size] = append(bySize[size], extended(bySize[size-1], `"`+name+`":`, values)...)
		}
	}
	return enclosed("{", slices.Concat(bySize...), "}")
}
