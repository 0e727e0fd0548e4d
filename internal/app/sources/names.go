package sources

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/subjectname"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/suggest"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// NoSubjectKnown is the key of the finding that a remote registry knows no subject of
// the repository under any strategy, which is expected before the first push.
const NoSubjectKnown = "remote-registry"

// Names applies a subject name strategy: a template with {subject}, {topic} or {record}.
type Names struct {
	template string
	locals   []*dir.Registry
	inverse  func() map[string]string
}

// NamesOf returns the names under a template. The first of locals that has a subject
// supplies its topic and record name.
func NamesOf(template string, locals ...*dir.Registry) *Names {
	n := &Names{template: cmp.Or(template, "{subject}"), locals: locals}
	n.inverse = sync.OnceValue(func() map[string]string {
		ours := map[string]string{}
		for _, local := range slices.Backward(locals) {
			for _, subject := range local.Subjects() {
				ours[n.Theirs(subject)] = subject
			}
		}
		return ours
	})
	return n
}

// Theirs returns the remote registry's name of a subject.
func (n *Names) Theirs(subject string) string {
	at := slices.IndexFunc(n.locals, func(r *dir.Registry) bool { return r.SettingsPosition(subject, "").File != "" })
	if at < 0 || !n.needsLocal() || strings.HasSuffix(subject, subjectname.Exact) {
		return n.fallback().Theirs(subject)
	}
	name := subjectname.Unescape(subject)
	record, topic := name, name
	if strings.Contains(n.template, "{record}") {
		record = recordName(n.locals[at], subject)
		topic = strings.TrimSuffix(name, "-"+record)
	}
	topic = cmp.Or(n.locals[at].Topic(subject), topic)
	return strings.NewReplacer("{subject}", name, "{topic}", topic, "{record}", record).Replace(n.template)
}

// Ours is the inverse of Theirs; false for a name that does not fit.
func (n *Names) Ours(theirs string) (string, bool) {
	if n.needsLocal() {
		if subject, ok := n.inverse()[theirs]; ok {
			return subject, true
		}
	}
	return n.fallback().Ours(theirs)
}

func (n *Names) needsLocal() bool {
	return strings.Contains(n.template, "{topic}") || strings.Contains(n.template, "{record}")
}

// fallback is the naming of subjects that the repository does not have.
func (n *Names) fallback() registry.Naming {
	naming := strings.NewReplacer("{topic}", "{subject}", "{record}", "{subject}").Replace(n.template)
	if strings.Count(naming, "{subject}") != 1 {
		return ""
	}
	return registry.Naming(naming)
}

// Known counts the remote names that belong to a local subject.
func (n *Names) Known(listed []string) (count int) {
	for _, name := range listed {
		if _, ok := n.inverse()[name]; ok {
			count++
		}
	}
	return count
}

// Near returns up to three remote names that resemble a subject's and belong to no other.
func (n *Names) Near(subject string, listed []string) []string {
	fold := func(name string) string {
		return strings.NewReplacer(".", "", "_", "", "-", "").Replace(strings.ToLower(name))
	}
	free := slices.DeleteFunc(slices.Clone(listed), func(name string) bool { return n.inverse()[name] != "" })
	nearest, _ := suggest.Nearest(n.Theirs(subject), free)
	near := slices.DeleteFunc(free, func(name string) bool { return name != nearest && !strings.Contains(fold(name), fold(subject)) })
	slices.SortStableFunc(near, func(a, b string) int { return len(a) - len(b) })
	return near[:min(len(near), 3)]
}

// recordName returns the name that serializers use for a subject's latest version: the
// full name of the Avro type or Protobuf message, or the title of a JSON Schema.
func recordName(local *dir.Registry, subject string) string {
	ctx := context.Background() // reads local files only
	s, err := local.Get(ctx, evctl.SchemaRef{Subject: subject})
	if err != nil {
		return subject
	}
	switch s.Format {
	case evctl.Avro:
		if parsed, err := avro.Parse(s); err == nil {
			return cmp.Or(parsed.Root.Name, subject)
		}
	case evctl.Protobuf:
		if file, err := protobuf.Compile(ctx, s); err == nil {
			if message, ok := file.Subject(); ok {
				return string(message.FullName())
			}
		}
	default:
		if doc, err := jsondoc.Parse(s.File, s.Text); err == nil {
			return cmp.Or(doc.Root.TextOf("title"), subject)
		}
	}
	return subject
}

// DetectNaming returns the template under which a remote registry knows the most local
// subjects. If it knows none, the endings of its names decide; "" means no answer.
func DetectNaming(local *dir.Registry, listed []string) (best string) {
	templates := []string{"{subject}", "{subject}-value", "{topic}-value", "{record}", "{topic}-{record}"}
	records, values := NamesOf("{record}", local).inverse(), 0
	for _, name := range listed {
		if strings.HasSuffix(name, "-value") || strings.HasSuffix(name, "-key") {
			values++
		}
		// One topic that no subject.yaml names.
		if end := strings.LastIndexByte(name, '-') + 1; end > 0 && records[name[end:]] != "" && len(templates) < 10 && !slices.Contains(templates, name[:end]+"{record}") {
			templates = append(templates, name[:end]+"{record}")
		}
	}
	if 2*values > len(listed) {
		best = "{subject}-value"
	}
	most := 0
	for _, template := range templates {
		if known := NamesOf(template, local).Known(listed); known > most {
			best, most = template, known
		}
	}
	return best
}
