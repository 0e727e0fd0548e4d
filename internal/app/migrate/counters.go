package migrate

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math"
	"net/http"
	"slices"
	"strings"
)

// readCounters finds the highest id that each context has given out, which may be that of a
// permanently deleted schema. An evctl server lists its counters. Other registries tell one at most
// with a schema of its context, so liveIDs holds an id to ask with, by prefix.
func (s *snapshot) readCounters(ctx context.Context, c client, prefixes []string, liveIDs map[string]int) error {
	var counters map[string]int
	switch err := c.getOptional(ctx, "/counters", &counters); {
	case answered(err):
		s.unsure = true
		s.notef("the id counters are not copied, so a context that is deleted or new may repeat an id: %v", err)
	case err != nil:
		return err
	case len(counters) > 0:
		s.counters = counters
		return nil
	}
	for _, prefix := range slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(prefixes), maps.Keys(s.maxIDs))))) {
		var counter struct{ MaxID int }
		var err error
		if id := cmp.Or(liveIDs[prefix], s.maxIDs[prefix]); id > 0 {
			err = c.getOptional(ctx, idPath(prefix, id)+"&fetchMaxId=true", &counter)
		}
		switch {
		case answered(err):
			s.doubts[prefix] = err.Error()
		case err != nil:
			return err
		case counter.MaxID < 1:
			s.doubts[prefix] = "the source does not tell its counter"
		}
		s.maxIDs[prefix] = max(s.maxIDs[prefix], counter.MaxID)
	}
	return nil
}

// lastID returns the highest id that is known to be taken in the context of a prefix.
func (s *snapshot) lastID(prefix string) int {
	return max(s.maxIDs[prefix], s.counters[cmp.Or(strings.Trim(prefix, ":"), ".")])
}

// idMargin is how many ids are reserved above the highest known one, where the source may have given out more.
const idMargin = 10_000

// leaveMargins reserves more ids in the contexts whose highest id is in doubt.
func (s *snapshot) leaveMargins() {
	for prefix, reason := range s.doubts {
		s.unsure = true
		s.maxIDs[prefix] += min(idMargin, math.MaxInt32-s.maxIDs[prefix])
		s.notef("%s: the highest id is unknown, so the ids up to %d are reserved: %s", scopeName(prefix), s.maxIDs[prefix], reason)
	}
}

// lowCounters lists the counters of the source that the target has not reached.
func lowCounters(want, have *snapshot) (found []string) {
	for _, name := range slices.Sorted(maps.Keys(want.counters)) {
		if ours, theirs := have.counters[name], want.counters[name]; ours < theirs {
			found = append(found, fmt.Sprintf("the context %s has the id counter %d in place of %d", name, ours, theirs))
		}
	}
	return found
}

// raiseCounters gives the target the counters that the source lists.
func (w *writer) raiseCounters(ctx context.Context) error {
	if len(lowCounters(w.want, w.have)) == 0 {
		return nil
	}
	return w.change(ctx, http.MethodPut, "/counters", w.want.counters)
}
