package compat_test

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// Only the change that removes a symbol gets the warning.
func TestSymbolsThatReadAsTheDefault(t *testing.T) {
	const removed = "warning: symbol B was removed from enum E: new readers see the default A in its place"
	for history, want := range map[string]string{
		`"A","B" "A"`:         removed,
		`"A","B" "A","C"`:     removed + ", and old readers see A in place of C",
		`"A" "A","B"`:         "",
		`"A","B" "B","A"`:     "",
		`"A","B" "A" "A","C"`: "",
	} {
		var texts []string
		for symbols := range strings.FieldsSeq(history) {
			texts = append(texts, `{"type":"record","name":"R","fields":[
				{"name":"a","type":["null",{"type":"enum","name":"E","default":"A","symbols":[`+symbols+`]}]},
				{"name":"b","type":{"type":"array","items":"E"}}]}`)
		}
		for _, mode := range comparingModes(t) {
			j := decideTexts(t, evctl.Avro, mode, evctl.Semantics{}, texts...)
			var got []string
			for _, f := range j.Findings {
				got = append(got, f.Severity.String()+": "+f.Message)
			}
			if j.Verdict != evctl.Compatible || strings.Join(got, "\n") != want {
				t.Errorf("%s, %v: %s, %q; want %q", history, mode, j.Verdict, got, want)
			}
		}
	}
}
