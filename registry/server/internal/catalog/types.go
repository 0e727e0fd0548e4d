package catalog

import (
	"encoding/json"
	"sync"

	"github.com/evctl/evctl"
)

// Latest stands for the newest live version of a subject.
const Latest = -1

// A Reference names a version that a schema imports.
type Reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"`
}

// Metadata describes a schema, and is part of its identity.
type Metadata struct {
	Tags       map[string][]string `json:"tags,omitempty"`
	Properties map[string]string   `json:"properties,omitempty"`
	Sensitive  []string            `json:"sensitive,omitempty"`
}

// A RuleSet holds rules that clients execute. The registry only keeps them.
type RuleSet struct {
	MigrationRules []Rule `json:"migrationRules,omitempty"`
	DomainRules    []Rule `json:"domainRules,omitempty"`
	EncodingRules  []Rule `json:"encodingRules,omitempty"`
	EnableAt       string `json:"enableAt,omitempty"`
}

// A Rule is a member of a RuleSet.
type Rule struct {
	Name      string            `json:"name"`
	Doc       string            `json:"doc,omitempty"`
	Kind      string            `json:"kind,omitempty"`
	Mode      string            `json:"mode,omitempty"`
	Type      string            `json:"type,omitempty"`
	Tags      []string          `json:"tags,omitempty"`
	Params    map[string]string `json:"params,omitempty"`
	Expr      string            `json:"expr,omitempty"`
	OnSuccess string            `json:"onSuccess,omitempty"`
	OnFailure string            `json:"onFailure,omitempty"`
	Disabled  bool              `json:"disabled"`
}

// Content is what an id stands for. Its JSON form is both the REST form and the stored one.
type Content struct {
	Type       string      `json:"schemaType,omitempty"` // AVRO, JSON or PROTOBUF; empty in a request means AVRO
	Text       string      `json:"schema,omitempty"`
	References []Reference `json:"references,omitempty"`
	Metadata   *Metadata   `json:"metadata,omitempty"`
	RuleSet    *RuleSet    `json:"ruleSet,omitempty"`
}

// A Request is the body of a registration, a lookup or a compatibility check.
type Request struct {
	Content
	ID        int  `json:"id,omitempty"`      // needs the mode IMPORT
	Version   int  `json:"version,omitempty"` // 0 and -1 mean the next
	Normalize bool `json:"-"`
	Force     bool `json:"-"` // register without the compatibility check
	Java      bool `json:"-"` // the sender says that it is the Java client
	Go        bool `json:"-"` // the sender is confluent-kafka-go: see checkOrder

	Profile evctl.Profile `json:"-"` // for a compatibility check, in place of the one in force
}

// A Schema is content with its id. It is shared, and must not be changed.
type Schema struct {
	Context string `json:"-"` // "." or ".name"
	ID      int    `json:"id"`
	GUID    string `json:"guid"`
	Content

	digest     string // of all content
	textDigest string // of the type, the canonical text and the references
	asSent     bool   // a Protobuf text that neither an earlier release nor another registry may have reprinted
	identity   identity
	mu         sync.RWMutex
	memo       map[string][]byte
}

// maxMemos bounds the encodings that are kept of one schema.
const maxMemos = 32

// Memo returns the bytes that build returned for the key earlier, or calls build.
// The bytes are dropped with the schema. The key must name all else that they depend on.
func (s *Schema) Memo(key string, build func() ([]byte, error)) ([]byte, error) {
	s.mu.RLock()
	data, ok := s.memo[key]
	s.mu.RUnlock()
	if ok {
		return data, nil
	}
	data, err := build()
	if err != nil {
		return nil, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.memo == nil || len(s.memo) >= maxMemos {
		s.memo = map[string][]byte{}
	}
	s.memo[key] = data
	return data, nil
}

// An Entry is one version of a subject. Its JSON form is the REST form.
type Entry struct {
	Subject string `json:"subject"` // qualified, unless in the default context
	Version int    `json:"version"`
	*Schema
	Time    int64 `json:"ts,omitempty"` // of the registration, in Unix milliseconds
	Deleted bool  `json:"deleted,omitempty"`
}

// Show selects versions by whether they are soft-deleted.
type Show int

// The selections.
const (
	Live Show = iota
	WithDeleted
	OnlyDeleted
)

func (s Show) includes(deleted bool) bool { return s == WithDeleted || deleted == (s == OnlyDeleted) }

// Config holds the settings of a subject, a context or the registry. Its JSON form is
// that of GET /config.
type Config struct {
	Level               string    `json:"compatibilityLevel,omitempty"`
	Alias               string    `json:"alias,omitempty"`
	Normalize           *bool     `json:"normalize,omitempty"`
	ValidateFields      *bool     `json:"validateFields,omitempty"`
	ValidateNewSchemas  *bool     `json:"validateNewSchemas,omitempty"`
	ValidateRules       *bool     `json:"validateRules,omitempty"`
	CompatibilityGroup  string    `json:"compatibilityGroup,omitempty"`
	CompatibilityPolicy string    `json:"compatibilityPolicy,omitempty"`
	DefaultMetadata     *Metadata `json:"defaultMetadata,omitempty"`
	OverrideMetadata    *Metadata `json:"overrideMetadata,omitempty"`
	DefaultRuleSet      *RuleSet  `json:"defaultRuleSet,omitempty"`
	OverrideRuleSet     *RuleSet  `json:"overrideRuleSet,omitempty"`

	Profile evctl.Profile `json:"profile,omitempty"` // no setting of Confluent's
}

// A ConfigUpdate is the body of PUT /config: a null clears a setting, an absent key keeps it.
type ConfigUpdate map[string]json.RawMessage

// The modes of a subject, a context or the registry.
const (
	ReadWrite        = "READWRITE"
	ReadOnly         = "READONLY"
	ReadOnlyOverride = "READONLY_OVERRIDE"
	Import           = "IMPORT"
)

// A Verdict is the answer of a compatibility check.
type Verdict struct {
	Compatible bool
	Level      string          // the compatibility level in force
	Findings   []evctl.Finding // of every severity
	Messages   []string        // path, reason and witness of each finding that refuses; never nil
}

// Page returns a part of a list, never nil. A negative limit means all.
func Page[T any](list []T, offset, limit int) []T {
	list = list[min(max(offset, 0), len(list)):]
	if limit >= 0 && limit < len(list) {
		list = list[:limit]
	}
	if list == nil {
		return []T{}
	}
	return list
}
