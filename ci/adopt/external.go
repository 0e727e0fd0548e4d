package adopt

import (
	"context"
	"fmt"
	"strings"

	"github.com/evctl/evctl/registry/dir"
)

// addOrigins lists the origins of the references that lead outside the repository.
func (p *schemaPlan) addOrigins(ctx context.Context) error {
	registry, err := dir.Open(p.files, p.layout)
	if err != nil {
		return err
	}
	p.layout.External = registry.UnlistedOrigins(ctx)
	return nil
}

func (s *Survey) writeOrigins(b *strings.Builder) {
	if s.schemas == nil || len(s.schemas.layout.External) == 0 {
		return
	}
	b.WriteString("# Imports, named types and URLs outside the repository. They are compared by name only.\nexternal:\n")
	for _, origin := range s.schemas.layout.External {
		fmt.Fprintf(b, "  - %q\n", origin)
	}
	b.WriteString("\n")
}
