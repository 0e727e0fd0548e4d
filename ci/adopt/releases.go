package adopt

import (
	"fmt"
	"strings"
)

// offersTags reports whether the configuration mentions that releases can decide what is published.
func (s *Survey) offersTags() bool {
	return s.releases != "" && s.ConfigFile == "" && s.Versions+len(s.Loose)+len(s.schemas.unlisted) > 0
}

func (s *Survey) writePublished(b *strings.Builder) {
	if s.offersTags() {
		fmt.Fprintf(b, "# Every state of the base branch counts as published. If schemas ship only with\n"+
			"# releases, count the tagged states alone, and drafts can be corrected freely.\n# published: {tags: %q}\n\n", s.releases)
	}
}
