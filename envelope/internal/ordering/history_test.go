package ordering

import (
	"fmt"
	"runtime"
	"testing"
)

// mark makes a stamp; the content follows from the other fields.
func mark(aggregate string, epoch, version int64, id string) Stamp {
	return Stamp{
		Aggregate: DigestOf([]byte(aggregate)), Epoch: epoch, Version: version,
		ID: DigestOf([]byte(id)), Content: Content(DigestOf(fmt.Append(nil, aggregate, epoch, version, id)).High),
	}
}

func TestHistoryForgetsOnlyWhatLeftTheWindow(t *testing.T) {
	type step struct {
		Stamp
		want Relation
	}
	edited := mark("a", 1, 1, "i1")
	edited.Content++
	newestEdited := mark("a", 1, 3, "i3")
	newestEdited.Content++
	for name, test := range map[string]struct {
		window, aggregates int
		steps              []step
	}{
		"inside the window": {4, 9, []step{
			{mark("a", 1, 1, "i1"), Next}, {mark("a", 1, 2, "i2"), Next}, {mark("a", 1, 3, "i3"), Next},
			{mark("a", 1, 1, "i1"), Repeated}, {edited, Reused}, {mark("a", 1, 2, "j2"), Conflict},
		}},
		"outside": {2, 9, []step{
			{mark("a", 1, 1, "i1"), Next}, {mark("a", 1, 2, "i2"), Next}, {mark("a", 1, 3, "i3"), Next}, {mark("b", 1, 1, "b1"), Next},
			{mark("a", 1, 1, "i1"), Unverified}, {mark("a", 1, 2, "j2"), Unverified},
		}},
		"the newest version is known for ever": {1, 9, []step{
			{mark("a", 1, 3, "i3"), Next}, {mark("b", 1, 1, "b1"), Next},
			{mark("a", 1, 3, "i3"), Repeated}, {newestEdited, Reused}, {mark("a", 1, 3, "j3"), Conflict},
		}},
		"late is told from forgotten for each aggregate": {4, 9, []step{
			{mark("a", 1, 1, "i1"), Next}, {mark("a", 1, 2, "i2"), Next},
			{mark("b", 1, 1, "b1"), Next}, {mark("b", 1, 4, "b4"), Gap}, {mark("c", 1, 1, "c1"), Next},
			{mark("b", 1, 3, "b3"), Late}, {mark("a", 1, 1, "x"), Unverified},
		}},
		"before the first seen": {9, 9, []step{
			{mark("a", 1, 5, "i5"), Next}, {mark("a", 1, 4, "i4"), Unverified}, {mark("a", 1, 4, "i4"), Repeated}, {mark("a", 1, 6, "i6"), Next},
		}},
		"epochs": {9, 9, []step{
			{mark("a", 1, 5, "i5"), Next}, {mark("a", 2, 5, "j5"), Next}, {mark("a", 1, 6, "i6"), Stale}, {mark("a", 1, 6, "i6"), Repeated},
			{mark("a", 2, 6, "j6"), Next}, {mark("a", 1, 5, "i5"), Repeated}, {mark("a", 4, 9, "k9"), Next}, {mark("a", 2, 7, "j7"), Stale},
		}},
		"too many aggregates": {9, 1, []step{
			{mark("a", 1, 1, "i1"), Next}, {mark("b", 1, 1, "b1"), Untracked}, {mark("b", 1, 9, "b9"), Untracked}, {mark("a", 1, 2, "i2"), Next},
		}},
		"one id on two aggregates": {9, 9, []step{
			{mark("a", 1, 1, "i1"), Next}, {mark("b", 1, 1, "i1"), Reused}, {mark("b", 1, 2, "b2"), Next},
		}},
	} {
		h := NewHistory(test.window, test.aggregates)
		for i, step := range test.steps {
			if got, _, _ := h.Add(&step.Stamp, func(c Content) bool { return c == step.Content }); got != step.want {
				t.Errorf("%s: step %d: got relation %d, want %d", name, i+1, got, step.want)
			}
		}
		if len(h.recent.events) > test.window || max(len(h.recent.buckets[byID]), len(h.recent.buckets[byPlace])) > 2*bucketsAnEvent*test.window {
			t.Errorf("%s: the window of %d holds %d events", name, test.window, len(h.recent.events))
		}
	}
}

// An empty slot is none of the key whose bits it happens to hold.
func TestHistoryPrefetchesAnything(t *testing.T) {
	h := NewHistory(2, 9)
	for i := range 5 {
		due := mark("a", 1, int64(i)+1, fmt.Sprint(i))
		h.Prefetch(&Stamp{})
		h.Prefetch(&due)
		if rel, _, _ := h.Add(&due, nil); rel != Next {
			t.Fatalf("event %d: got relation %d, want %d", i, rel, Next)
		}
	}
}

// The numbers in the documentation of envelope.Options.
func TestHistoryMemory(t *testing.T) {
	const aggregates, window = 200_000, 1 << 16
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	h := NewHistory(window, aggregates)
	for i := range aggregates {
		s := mark(fmt.Sprint(i), 1, 1, fmt.Sprint(i))
		h.Add(&s, nil)
	}
	runtime.GC()
	runtime.ReadMemStats(&after)
	used := int(after.HeapAlloc - before.HeapAlloc)
	t.Logf("%d bytes", used)
	if most := aggregates*85 + window*150; used > most {
		t.Errorf("%d aggregates and a window of %d take %d bytes, documented are at most %d", aggregates, window, used, most)
	}
	runtime.KeepAlive(h)
}
