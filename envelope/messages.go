package envelope

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// messageVersion returns a .proto file as a version of the subject that has the full name of one
// of the file's messages. It returns nil if the schema declares no such message.
func messageVersion(file *evctl.Schema, name string) *evctl.Schema {
	shortName := name[strings.LastIndexByte(name, '.')+1:]
	mayDeclare := file.Format == evctl.Protobuf && bytes.Contains(file.Text, []byte(shortName))
	if !mayDeclare || !slices.Contains(typeNames(file), name) {
		return nil
	}
	version := *file
	version.Subject, version.Message = name, name
	version.ID, version.GUID, version.GlueID = 0, "", "" // an id finds the file; see asTopicMessage
	return &version
}

// messageVersions returns the versions of a message, from the first subject whose latest version declares it.
func messageVersions(all []*evctl.Schema, name string) (versions []*evctl.Schema) {
	subjects := groupBySubject(all)
	i := slices.IndexFunc(all, func(v *evctl.Schema) bool {
		siblings := subjects[v.Subject]
		return v == siblings[len(siblings)-1] && messageVersion(v, name) != nil
	})
	if i < 0 {
		return nil
	}
	for _, file := range subjects[all[i].Subject] {
		if version := messageVersion(file, name); version != nil {
			versions = append(versions, version)
		}
	}
	return versions
}

// addMessages adds a subject for each message that a topic names instead of a subject.
// The kept versions stay in use beside the loaded ones.
func (c *Checker) addMessages(loaded *loadedSchemas, kept []*compiledSchema) {
	types := loaded.types()
	for _, ref := range c.topics.subjects {
		subject := types.Subject(ref.Subject)
		isOfSubject := func(v *compiledSchema) bool { return v.subject() == subject }
		if slices.ContainsFunc(loaded.versions, isOfSubject) || slices.ContainsFunc(kept, isOfSubject) {
			continue
		}
		if versions := messageVersions(loaded.schemas(), ref.Subject); versions != nil {
			loaded.add(c.store, subjectVersions{name: ref.Subject, versions: versions})
		}
	}
}

// getMessage finds the message that a stream names instead of a subject.
func (l *schemaStore) getMessage(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	all, err := l.versions(ctx)
	if err != nil {
		return nil, err
	}
	for _, v := range slices.Backward(messageVersions(all, ref.Subject)) {
		if ref.Version == 0 || ref.Version == v.Version {
			return v, nil
		}
	}
	return nil, fmt.Errorf("%s: %w", ref, evctl.ErrNotFound)
}

// asTopicMessage returns the message of a .proto file that the topic names, or else the schema itself.
func (r *recordReader) asTopicMessage(file *compiledSchema) *compiledSchema {
	name := r.rule.subject.Subject
	if file.bytes == nil || name == "" {
		return file
	}
	cached, ok := file.bytes.messages.Load(name)
	if !ok {
		if version := messageVersion(file.schema, name); version != nil {
			message := compile(version, evctl.Semantics{})
			message.unbundled, cached = file.unbundled, message
		}
		file.bytes.messages.Store(strings.Clone(name), cached) // the copy keeps r on the stack
	}
	if cached == nil {
		return file
	}
	return cached.(*compiledSchema)
}
