package appconfig_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/syntax/appconfig"
)

func TestPropertiesAsEditorsSaveThem(t *testing.T) {
	const file = "src/main/resources/application.properties"
	const clean = "topic=orders.\\\n  paid\ngroup=billing\n"
	want := []appconfig.Setting{{File: file, Key: "topic", Value: "orders.paid"}, {File: file, Key: "group", Value: "billing"}}
	for name, text := range map[string]string{
		"clean": clean,
		"BOM":   "\uFEFF" + clean,
		"CRLF":  strings.ReplaceAll(clean, "\n", "\r\n"),
		"CR":    strings.ReplaceAll(clean, "\n", "\r"),
	} {
		got := appconfig.Read(fstest.MapFS{file: {Data: []byte(text)}}, ".")
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}
