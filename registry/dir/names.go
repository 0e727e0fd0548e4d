package dir

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/rules"
)

const maxName = 200 // characters; a topic's name may have 249

// isLegal reports whether a subject name consists of letters, digits, '.', '_' and '-',
// in parts that do not begin with '.' or '-', nor the first with '_'.
func isLegal(name string) bool {
	for part := range strings.SplitSeq(name, "/") {
		if part == "" || strings.Trim(part, wordChars+".-") != "" || part[0] == '.' || part[0] == '-' {
			return false
		}
	}
	return name[0] != '_'
}

func (r *Registry) checkNames() {
	folded := map[string]string{}
	for _, name := range r.Subjects() {
		s := r.subjects[name]
		at := evctl.Position{File: s.anyFile()}
		lower := strings.ToLower(name)
		switch other := folded[lower]; {
		case !isLegal(name):
			r.report(name, "", rules.IllegalName.At(at, "subject %q: want letters, digits, '.', '_' and '-' only, a letter or digit first", name))
		case len(name) > maxName:
			r.report(name, "", rules.IllegalName.At(at, "subject %q is %d characters long: want at most %d", name, len(name), maxName))
		case other != "":
			r.report(name, "case", rules.IllegalName.At(at, "subjects %q and %q differ in case only", other, name))
		}
		folded[lower] = name
	}
}
