package publish

import (
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/subjectname"
	"github.com/evctl/evctl/registry"
)

const maxName = 200 // characters of a subject in the embedded layout

// names gives each subject of the remote registry a local name.
type names struct {
	naming registry.Namer
	ours   map[string]string // by the remote name
	taken  map[string]bool   // local names in lower case
}

func newNames(naming registry.Namer, local []string) *names {
	n := &names{naming, map[string]string{}, map[string]bool{}}
	for _, name := range local {
		n.ours[naming.Theirs(name)], n.taken[strings.ToLower(name)] = name, true
	}
	return n
}

// assign returns the local name of a remote subject, or false if no folder can have it.
func (n *names) assign(theirs string) (string, bool) {
	if name, ok := n.ours[theirs]; ok {
		return name, true
	}
	stem, fits := n.naming.Ours(theirs)
	suffix := ""
	if !fits {
		stem, suffix = theirs, subjectname.Exact
	}
	for _, upper := range []bool{false, true} {
		name := subjectname.Escape(stem, upper) + suffix
		if lower := strings.ToLower(name); !n.taken[lower] && len(name) <= maxName && n.naming.Theirs(name) == theirs {
			n.ours[theirs], n.taken[lower] = name, true
			return name, true
		}
	}
	return "", false
}

// origin returns the remote subject and version of a referenced document, whose file
// the clients name SUBJECT@VERSION.EXT.
func origin(s *evctl.Schema) (theirs string, version int) {
	name := strings.TrimSuffix(s.File, s.Format.Ext())
	at := strings.LastIndexByte(name, '@')
	version, _ = strconv.Atoi(name[at+1:])
	return name[:max(at, 0)], version
}
