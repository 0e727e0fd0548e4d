//go:build !race

package envelope_test

import "testing"

func TestResolvedRecordsDoNotAllocate(t *testing.T) {
	v := newValidator(t, listed{readerRegistry()}, recordOptions())
	for name, form := range readerForms() {
		if form.allocates {
			continue
		}
		readable, _, _ := form.records()
		role, value := form.role(), []byte(readable)
		if n := testing.AllocsPerRun(10, func() { _ = v.ValidateForTopic(role, "plain.a", nil, value) }); n > 0 {
			t.Errorf("%s: %v allocations", name, n)
		}
	}
}
