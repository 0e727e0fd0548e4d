package adopt

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
)

// releaseGlob returns a glob for the largest series of tags that end in a version, or "".
func releaseGlob(tags []string) string {
	release := regexp.MustCompile(`^(|.*?[^\d.])(\d+(?:\.\d+)+|\d{4}-\d\d-\d\d)(?:[-+._]?[a-zA-Z][\w.+-]*|[-+.]\d[\w.+-]*)?$|^((?:.*[-_/@])?[vV])\d+$`)
	series := map[string]int{} // by what precedes the version
	for _, tag := range tags {
		if m := release.FindStringSubmatch(tag); m != nil {
			series[m[1]+m[3]]++
		}
	}
	if len(series) == 0 {
		return ""
	}
	prefix := slices.MaxFunc(slices.Sorted(maps.Keys(series)), func(a, b string) int { return series[a] - series[b] })
	isOther := func(tag string) bool {
		rest, ok := strings.CutPrefix(tag, prefix)
		return ok && strings.IndexAny(rest, "0123456789") != 0
	}
	if prefix == "" || slices.ContainsFunc(tags, isOther) {
		return config.Literal(prefix) + "[0-9]*"
	}
	return config.Literal(prefix) + "*"
}

// offersTags reports whether the configuration mentions that releases can decide what is published.
func (s *Survey) offersTags() bool {
	return s.releases != "" && s.ConfigFile == "" && s.Versions+len(s.Loose) > 0
}

func (s *Survey) writePublished(b *strings.Builder) {
	if s.offersTags() {
		fmt.Fprintf(b, "# Every state of the base branch counts as published. If schemas ship only with\n"+
			"# releases, count the tagged states alone, and drafts can be corrected freely.\n# published: {tags: %q}\n\n", s.releases)
	}
}
