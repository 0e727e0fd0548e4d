package git

import (
	"strings"
	"testing"
)

func TestTheGlobFitsTheReleaseTags(t *testing.T) {
	for tags, want := range map[string]string{
		"":                                      "",
		"stable deploy-7 before-merge":          "",
		"v1.0.0 v1.1.0-rc.1":                    "v*",
		"v1 v2":                                 "v*",
		"v1.0.0 vendor-drop":                    "v[0-9]*",
		"0.1.0 0.2.0 v0.0.1":                    "[0-9]*",
		"v1.0.0 schemas/v1.0.0 schemas/v1.1.0":  "schemas/v*",
		"@shop/events@1.0.0 @shop/events@1.1.0": "@shop/events@*",
		"release-2026-01-05":                    "release-*",
		"s3-1.2.0":                              "s3-*",
	} {
		if got := ReleaseGlob(strings.Fields(tags)); got != want {
			t.Errorf("%s: got %q, want %q", tags, got, want)
		}
	}
}
