package dir

import (
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/rules"
)

// bufAbove returns the buf configuration of a folder and those above it, with the
// folder's own module first.
func (r *Registry) bufAbove(folder string) discover.Buf {
	buf, known := r.bufs[folder]
	if !known {
		buf = discover.ReadBuf(r.fsys, folder)
		if folder != "." {
			above := r.bufAbove(path.Dir(folder))
			buf.Modules, buf.Errors = append(buf.Modules, above.Modules...), append(buf.Errors, above.Errors...)
		}
		own := func(m discover.BufModule) int {
			if within(folder+"/", []string{m.Root}) {
				return 0
			}
			return 1
		}
		slices.SortStableFunc(buf.Modules, func(a, b discover.BufModule) int { return own(a) - own(b) })
		r.bufs[folder] = buf
	}
	return buf
}

// BufFindings reports the invalid files of buf that the imports of Protobuf subjects depend on.
func (r *Registry) BufFindings() []evctl.Finding {
	r.mu.Lock()
	defer r.mu.Unlock()
	byFile := map[string]evctl.Finding{}
	for _, s := range r.subjects {
		if s.pattern == nil || !isProto(s.anyFile()) {
			continue
		}
		for _, err := range r.bufAbove(path.Dir(s.anyFile())).Errors {
			f := rules.InvalidBufFile.At(err.Position, "%s", err.Message)
			f.Key, f.Remedy = err.Position.File, "correct the file; Protobuf imports count from its modules"
			byFile[f.Key] = f
		}
	}
	findings := slices.Collect(maps.Values(byFile))
	evctl.SortFindings(findings)
	return findings
}
