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

// The keys of the finding that a remote registry knows no subject of the repository.
const (
	NoSubjectKnown = "remote-registry" // under any strategy, which is expected before the first push
	OtherStrategy  = "subject-name"    // under the configured strategy, but under another
)

// Names applies a subject name strategy: a template with {subject}, {topic} or {record}.
type Names struct {
	template string
	locals   []*dir.Registry
	inverse  func() map[string][]string // the subjects with a remote name
}

// NamesOf returns the names under a template. The first of locals that has a subject
// supplies its topic and record name.
func NamesOf(template string, locals ...*dir.Registry) *Names {
	n := &Names{template: cmp.Or(template, "{subject}"), locals: locals}
	n.inverse = sync.OnceValue(func() map[string][]string {
		ours := map[string][]string{}
		for _, local := range slices.Backward(locals) {
			for _, subject := range slices.DeleteFunc(local.Subjects(), local.Provisional) {
				theirs := n.Theirs(subject)
				ours[theirs] = append(ours[theirs], subject)
			}
		}
		return ours
	})
	return n
}

// Theirs returns the remote registry's name of a subject.
func (n *Names) Theirs(subject string) string {
	at := slices.IndexFunc(n.locals, func(r *dir.Registry) bool { return r.SettingsPosition(subject, "").File != "" })
	if at >= 0 && n.locals[at].Settings(subject).RemoteName != "" {
		return n.locals[at].Settings(subject).RemoteName
	}
	if at < 0 || !n.needsLocal() || strings.HasSuffix(subject, subjectname.Exact) {
		return n.Plain(subject)
	}
	name := subjectname.Unescape(subject)
	record, topic := name, name
	if n.ByRecord() {
		record = subject
		if s, err := n.locals[at].Get(context.Background(), evctl.SchemaRef{Subject: subject}); err == nil { // reads local files only
			record = cmp.Or(RecordName(context.Background(), s), subject)
		}
		topic = strings.TrimSuffix(name, "-"+record)
	}
	topic = cmp.Or(n.locals[at].Topic(subject), topic)
	return strings.NewReplacer("{subject}", name, "{topic}", topic, "{record}", record).Replace(n.template)
}

// Ours is the inverse of Theirs; false for a name that does not fit.
func (n *Names) Ours(theirs string) (string, bool) {
	if all := n.inverse()[theirs]; len(all) > 0 && (n.needsLocal() || n.Plain(all[len(all)-1]) != theirs) {
		return all[len(all)-1], true
	}
	return n.fallback().Ours(theirs)
}

// Namesakes returns the other subjects that have a subject's remote name.
func (n *Names) Namesakes(subject string) []string {
	return slices.DeleteFunc(slices.Clone(n.inverse()[n.Theirs(subject)]), func(other string) bool { return other == subject })
}

// Plain returns the remote name that follows from a subject's own name, without its
// settings and content.
func (n *Names) Plain(subject string) string { return n.fallback().Theirs(subject) }

// ByRecord reports whether the content of a subject decides its remote name.
func (n *Names) ByRecord() bool { return strings.Contains(n.template, "{record}") }

func (n *Names) needsLocal() bool { return strings.Contains(n.template, "{topic}") || n.ByRecord() }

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
	free := slices.DeleteFunc(slices.Clone(listed), func(name string) bool { return n.inverse()[name] != nil })
	nearest, _ := suggest.Nearest(n.Theirs(subject), free)
	near := slices.DeleteFunc(free, func(name string) bool { return name != nearest && !strings.Contains(fold(name), fold(subject)) })
	slices.SortStableFunc(near, func(a, b string) int { return len(a) - len(b) })
	return near[:min(len(near), 3)]
}

// RecordName returns the name that serializers use for a schema: the full name of the
// Avro type or Protobuf message, or the title of a JSON Schema. It is empty if there is none.
func RecordName(ctx context.Context, s *evctl.Schema) string {
	switch s.Format {
	case evctl.Avro:
		if parsed, err := avro.Parse(s); err == nil {
			return parsed.Root.Name
		}
	case evctl.Protobuf:
		if file, err := protobuf.Compile(ctx, s); err == nil {
			if message, ok := file.Subject(); ok {
				return string(message.FullName())
			}
		}
	default:
		if doc, err := jsondoc.Parse(s.File, s.Text); err == nil {
			return doc.Root.TextOf("title")
		}
	}
	return ""
}

// verbatim is the naming under which a subject has the registry's own name.
type verbatim struct{}

func (verbatim) Theirs(subject string) string { return subject }

func (verbatim) Ours(theirs string) (string, bool) { return theirs, true }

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
		if end := strings.LastIndexByte(name, '-') + 1; end > 0 && records[name[end:]] != nil && len(templates) < 10 && !slices.Contains(templates, name[:end]+"{record}") {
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
