package jsonschema

import (
	"net/url"
	"testing"
)

func TestJoinAgreesWithNetURL(t *testing.T) {
	parts := []string{"", "a", "B-_1.json", "/", ".", "..", "?", ":", "%2F", " ", "é"}
	var paths []string
	for _, first := range parts {
		for _, second := range parts {
			paths = append(paths, first+second, first+"/"+second)
		}
	}
	for _, start := range []string{"https://", "http://example.com/", "HTTP://a/", "evctl:///", "urn:"} {
		for _, path := range paths {
			base, baseErr := url.Parse(start + path)
			for _, ref := range append(paths, "a#b", "https://a/../b") {
				want := ref
				if parsed, err := url.Parse(ref); err == nil && baseErr == nil && !parsed.IsAbs() {
					want = base.ResolveReference(parsed).String()
				}
				if got := Join(start+path, ref); ref != "" && got != want {
					t.Fatalf("Join(%q, %q) = %q, want %q", start+path, ref, got, want)
				}
			}
		}
	}
}
