package dir

import (
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/rules"
)

// BufFindings reports the invalid files of buf that the imports of Protobuf subjects depend on.
func (r *Registry) BufFindings() []evctl.Finding {
	r.mu.Lock()
	defer r.mu.Unlock()
	byFile := map[string]evctl.Finding{}
	for _, s := range r.subjects {
		if s.pattern == nil || !resolve.IsProto(s.anyFile()) {
			continue
		}
		for _, err := range r.resolver.BufAbove(path.Dir(s.anyFile())).Errors {
			f := rules.InvalidBufFile.At(err.Position, "%s", err.Message)
			f.Key, f.Remedy = err.Position.File, "correct the file; Protobuf imports count from its modules"
			byFile[f.Key] = f
		}
	}
	findings := slices.Collect(maps.Values(byFile))
	evctl.SortFindings(findings)
	return findings
}
