package probe

import (
	"reflect"
	"regexp"
)

// releasesLock reports whether the state with an index only clears the lock of the record.
// A time that the record had before may change too, as updated_at does.
func (h history) releasesLock(i int, record string) (released bool) {
	was, is := ours(fresh(h[i], h[i-1], record)), h.step(i, record)
	if len(was) != 1 || len(is) != 1 {
		return false
	}
	before, _ := decode([]byte(was[0].Text)).(map[string]any)
	after, _ := decode([]byte(is[0].Text)).(map[string]any)
	for column, value := range after {
		cleared := value == nil || value == false
		switch {
		case reflect.DeepEqual(value, before[column]):
		case cleared && containsAny(column, "lock", "lease"):
			released = true
		case !isTimestamp(value) || !isTimestamp(before[column]):
			return false
		}
	}
	return released
}

func isTimestamp(value any) bool {
	text, _ := value.(string)
	return regexp.MustCompile(`^\d{4}-\d\d-\d\dT\d\d:`).MatchString(text)
}
