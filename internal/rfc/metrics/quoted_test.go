package metrics

import "testing"

func TestQuotedNameAfterByteOrderMark(t *testing.T) {
	got, err := Parse("m", []byte("\ufeff# TYPE \"open orders\" gauge\n{\"open orders\"} 3\n"))
	if err != nil || len(got) != 1 || got[0].Name != "open orders" || got[0].Type != "gauge" || got[0].Samples != 1 {
		t.Errorf("got %v, %v", got, err)
	}
}
