package envelope

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// TopicOptions say which records a topic may hold besides events. With the zero value,
// every record must be an event.
//
// A plain Protobuf record without a wire header is read as the message that subject.yaml names, or
// else as the file's first message. Protobuf has no end marker, so a message that is cut between
// two optional fields is still valid. If the source has registry ids, an Avro value that starts
// like a wire header is read as having one.
type TopicOptions struct {
	// Plain allows records without the envelope. Such a record is validated against the
	// schema that its wire header names, or else against Subject.
	Plain bool `json:"plain,omitempty"`
	// Subject is the schema of the topic's plain records: "order.paid" for any unretired
	// version, or "order.paid@2". A wire header must name a version of this subject.
	// The full name of a Protobuf message is a subject too. Commas separate several
	// subjects, of which one must accept the record, unless the source has the whole name
	// at start-up. Subject implies Plain.
	Subject string `json:"subject,omitempty"`
	// Tombstones allows records whose value is nil. An empty value is no tombstone.
	Tombstones bool `json:"tombstones,omitempty"`
	// Unchecked lets a Validator pass records without the envelope, and count them as unchecked.
	// Under a topic's full name, events pass too. It excludes Plain and Subject.
	// A [Stream] ignores such an entry.
	Unchecked bool `json:"unchecked,omitempty"`
}

// A topicRule is the parsed form of TopicOptions, or of the settings of a Stream.
type topicRule struct {
	plain      bool
	subject    evctl.SchemaRef
	tombstones bool
	declared   bool // the rule is an entry of Options.Topics
	listed     bool // that entry is not "*"
	unchecked  bool
	takesAll   bool // unchecked by its full name
	onlyPlain  bool // no record is read as an event; see checkOwnEnvelope

	valueSubject string       // TOPIC-value, whose .proto file may declare subject; empty for a prefix
	others       []*topicRule // one for each further subject
	choice       string       // all subjects, if there are several
}

// A topicTable finds the rule of a topic.
type topicTable struct {
	exact    map[string]*topicRule
	prefixes []topicPrefix     // longest first
	unlisted topicRule         // the zero rule
	subjects []evctl.SchemaRef // that the rules name
	err      error             // about the first malformed entry
}

type topicPrefix struct {
	prefix string
	rule   *topicRule
}

func newTopicTable(topics map[string]TopicOptions, source evctl.Source) *topicTable {
	ctx, cancel := context.WithTimeout(context.Background(), registryTimeout)
	defer cancel()
	t := &topicTable{exact: map[string]*topicRule{}}
	for _, pattern := range slices.Sorted(maps.Keys(topics)) {
		if err := t.add(ctx, source, pattern, topics[pattern]); err != nil && t.err == nil {
			t.err = fmt.Errorf("options of topic %q: %w", pattern, err)
		}
	}
	slices.SortFunc(t.prefixes, func(a, b topicPrefix) int { return cmp.Compare(len(b.prefix), len(a.prefix)) })
	return t
}

func (t *topicTable) add(ctx context.Context, source evctl.Source, pattern string, o TopicOptions) error {
	rule := &topicRule{plain: o.Plain || o.Subject != "", tombstones: o.Tombstones, declared: true, listed: pattern != "*", unchecked: o.Unchecked}
	if rule.unchecked && rule.plain {
		return errors.New("unchecked excludes plain and subject; remove one")
	}
	prefix, isPrefix := strings.CutSuffix(pattern, "*")
	switch {
	case strings.Contains(prefix, "*"):
		return errors.New("* may stand only at the end of the name")
	case isPrefix:
		t.prefixes = append(t.prefixes, topicPrefix{prefix, rule})
	default:
		rule.valueSubject, rule.takesAll = pattern+"-value", o.Unchecked
		t.exact[pattern] = rule
	}
	if o.Subject == "" {
		return nil
	}
	if name, _, _ := strings.Cut(o.Subject, "@"); source != nil && strings.Contains(name, ",") && hasSubject(ctx, source, name) {
		return t.addSubjects(rule, []string{o.Subject})
	}
	return t.addSubjects(rule, strings.Split(o.Subject, ","))
}

func hasSubject(ctx context.Context, source evctl.Source, name string) bool {
	if local, ok := source.(evctl.Lister); ok {
		return slices.Contains(local.Subjects(), name)
	}
	versions, _ := source.Versions(ctx, name) // loading reports a source that fails
	return len(versions) > 0
}

func (t *topicTable) addSubjects(first *topicRule, subjects []string) error {
	if len(subjects) > 1 {
		first.choice = strings.Join(subjects, " or ")
	}
	var each []*topicRule
	for _, subject := range subjects {
		name, _, hasVersion := strings.Cut(strings.TrimSpace(subject), "@")
		ref, err := evctl.ParseSchemaRef(strings.TrimSpace(subject))
		if err != nil && (hasVersion || name == "") {
			return err
		}
		first.subject = evctl.SchemaRef{Subject: name, Version: ref.Version} // a slash is part of the name
		if !slices.Contains(t.subjects, first.subject) {
			t.subjects = append(t.subjects, first.subject)
		}
		each = append(each, new(*first))
	}
	first.subject, first.others = each[0].subject, each[1:]
	return nil
}

// find returns the rule with the topic's name, or else the one with its longest prefix.
func (t *topicTable) find(topic string) *topicRule {
	if rule := t.exact[topic]; rule != nil {
		return rule
	}
	for _, p := range t.prefixes {
		if strings.HasPrefix(topic, p.prefix) {
			return p.rule
		}
	}
	return &t.unlisted
}
