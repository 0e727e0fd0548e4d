package migrate

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"reflect"
	"slices"
	"strings"
)

// A snapshot is the content of a registry. A scope is a subject, a context (":.name:") or the registry ("").
type snapshot struct {
	versions map[key]*version
	settings map[string]settings // by scope; a scope that cannot be read has no entry
	maxIDs   map[string]int      // the highest id that is known to be taken, by context prefix
	doubts   map[string]string   // why that id may be higher
	counters map[string]int      // the answer to GET /counters; nil if the registry lacks that route
	subjects int
	foreign  bool // of another product than evctl

	notes  []string
	lost   []string // live versions that are not copied
	unread int      // those of them whose id is unknown
	unsure bool     // a note says that a counter is unknown
}

func (s *snapshot) notef(format string, args ...any) {
	s.notes = append(s.notes, fmt.Sprintf(format, args...))
}

// skip takes a version out. Its id stays reserved, as far as it is known.
func (s *snapshot) skip(k key, reason string) {
	v := s.versions[k]
	delete(s.versions, k)
	if v.deleted {
		s.notef("%s, which is deleted, is skipped: %s", k, reason)
		return
	}
	s.lost = append(s.lost, fmt.Sprintf("%s is live and is not copied: %s", k, reason))
	if v.ID < 1 {
		s.unread++
	}
}

type key struct {
	subject string
	number  int // 0 stands for the versions of a subject that cannot be listed
}

func (k key) String() string {
	if k.number == 0 {
		return k.subject
	}
	return fmt.Sprintf("%s version %d", k.subject, k.number)
}

func (k key) path() string { return fmt.Sprintf("%s/versions/%d", subjectPath(k.subject), k.number) }

// A schemaID is an id with the prefix of its context.
type schemaID struct {
	prefix string
	id     int
}

// A version marshals to the body that registers it in the mode IMPORT.
type version struct {
	ID     int `json:"id"`
	Number int `json:"version"`
	content

	stored  *content // the target's form of the content, if that differs
	guid    string
	deleted bool
	fault   string // why it cannot be read
}

func (v *version) asStored() content { return *cmp.Or(v.stored, &v.content) }

// content is what an id stands for.
type content struct {
	Type       string      `json:"schemaType"`
	Text       string      `json:"schema"`
	References []reference `json:"references,omitempty"`
	Metadata   any         `json:"metadata,omitempty"`
	RuleSet    any         `json:"ruleSet,omitempty"`
}

type reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"`
}

// difference names the first part in which two contents differ, or is "".
func (c content) difference(other content) string {
	switch {
	case c.Type != other.Type:
		return "format"
	case c.Text != other.Text:
		return "text"
	case !slices.Equal(c.References, other.References):
		return "references"
	case !equivalent(unnumbered(c.Metadata), unnumbered(other.Metadata)):
		return "metadata"
	case !equivalent(c.RuleSet, other.RuleSet):
		return "rules"
	}
	return ""
}

// unnumbered returns metadata without the version number. AxonOps adds that to each answer,
// so it differs between the versions that share an id.
func unnumbered(metadata any) any {
	members, _ := compact(metadata).(map[string]any) // a copy
	properties, _ := members["properties"].(map[string]any)
	delete(properties, "confluent:version")
	return members
}

// equivalent compares decoded JSON without empty and false members, which registries write or omit as they like.
func equivalent(a, b any) bool { return reflect.DeepEqual(compact(a), compact(b)) }

func compact(value any) any {
	switch value := value.(type) {
	case map[string]any:
		members := map[string]any{}
		for name, member := range value {
			if member = compact(member); member != nil {
				members[name] = member
			}
		}
		if len(members) > 0 {
			return members
		}
	case []any:
		var items []any
		for _, item := range value {
			items = append(items, compact(item))
		}
		if len(items) > 0 {
			return items
		}
	default:
		if value != "" && value != false {
			return value
		}
	}
	return nil
}

// settings are those of one scope.
type settings struct {
	config map[string]any // as the body of PUT /config
	mode   string
	// inheritsLevel says that the level in config is the context's: the target answers with it, but must not store it.
	inheritsLevel bool
}

func (s settings) String() string {
	config, _ := json.Marshal(s.config) // decoded JSON always encodes
	return strings.TrimSpace(strings.TrimPrefix(string(config), "null") + " " + s.mode)
}

func (s settings) equal(other settings) bool {
	return s.mode == other.mode && equivalent(s.config, other.config)
}

// prefixOf returns the ":.name:" that begins a subject, or "" in the default context.
func prefixOf(subject string) string {
	if context, _, found := strings.Cut(strings.TrimPrefix(subject, ":"), ":"); found && strings.HasPrefix(subject, ":.") {
		return ":" + context + ":"
	}
	return ""
}

// qualify resolves a subject within the context of a prefix.
func qualify(prefix, subject string) string {
	if prefixOf(subject) == "" {
		subject = prefix + subject
	}
	return strings.TrimPrefix(subject, ":.:")
}

func idPath(prefix string, id int) string {
	return fmt.Sprintf("/schemas/ids/%d?subject=%s", id, url.QueryEscape(prefix))
}

func (s *snapshot) keys() []key {
	return slices.SortedFunc(maps.Keys(s.versions), func(a, b key) int {
		return cmp.Or(cmp.Compare(a.subject, b.subject), cmp.Compare(a.number, b.number))
	})
}

// ordered returns each version after those that it refers to, and if possible after its subject's earlier ones.
func (s *snapshot) ordered() []key {
	keys := s.keys()
	previous, latest := map[key]key{}, map[string]key{}
	for _, k := range keys {
		previous[k], latest[k.subject] = latest[k.subject], k
	}
	order, seen := make([]key, 0, len(keys)), map[key]bool{}
	var visit func(key)
	visit = func(k key) {
		v := s.versions[k]
		if v == nil || seen[k] {
			return
		}
		seen[k] = true
		visit(previous[k])
		for _, ref := range v.References {
			target := key{qualify(prefixOf(k.subject), ref.Subject), ref.Version}
			if ref.Version < 0 {
				target = latest[target.subject]
			}
			visit(target)
		}
		order = append(order, k)
	}
	for _, k := range keys {
		visit(k)
	}
	return order
}
