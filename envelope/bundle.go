package envelope

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/embedded"
)

// bundled are the options that go with the schemas.
type bundled struct {
	Policy        evctl.Policy              `json:"policy,omitempty"`
	Policies      map[string]evctl.Policy   `json:"policies,omitempty"`
	AssertFormats bool                      `json:"assertFormats,omitempty"`
	Draft         string                    `json:"draft,omitempty"`
	Level         evctl.Level               `json:"level,omitempty"`
	Registry      string                    `json:"registry,omitempty"`
	Version       int                       `json:"version,omitempty"`
	MaxBytes      int                       `json:"maxBytes,omitempty"`
	Rules         map[string]evctl.Severity `json:"rules,omitempty"`
	Names         map[string]called         `json:"names,omitempty"` // by schema ref
	CloudEvents   bool                      `json:"cloudEvents,omitempty"`
	Topics        map[string]TopicOptions   `json:"topics,omitempty"`

	EventTypes      map[string]string `json:"eventTypes,omitempty"`
	MatchEventTypes bool              `json:"matchEventTypes,omitempty"`

	Modes   map[string]evctl.Mode `json:"modes,omitempty"`
	Context string                `json:"context,omitempty"`
}

// called is what a registry calls a version.
type called struct {
	ID   uint32 `json:"id,omitempty"`
	GUID string `json:"guid,omitempty"`
	Glue string `json:"glue,omitempty"`
}

func bundle(o Options, named []*evctl.Schema) bundled {
	s, names := o.Semantics, map[string]called{}
	for _, v := range named {
		if name := (called{v.ID, v.GUID, v.GlueID}); name != (called{}) {
			names[v.SchemaRef.String()] = name
		}
	}
	return bundled{
		s.Policy, o.Policies, s.AssertFormats, s.Draft, s.Level, o.Registry, o.Version, o.MaxBytes, o.Rules, names, o.CloudEvents.Accept, o.Topics,
		o.EventTypes, o.MatchEventTypes, o.Modes, o.RegistryContext,
	}
}

func (b bundled) options() Options {
	return Options{
		Semantics: evctl.Semantics{Policy: b.Policy, AssertFormats: b.AssertFormats, Draft: b.Draft, Level: b.Level},
		Policies:  b.Policies, Registry: b.Registry, Version: b.Version, MaxBytes: b.MaxBytes, Rules: b.Rules,
		CloudEvents: CloudEvents{Accept: b.CloudEvents}, Topics: b.Topics, EventTypes: b.EventTypes, MatchEventTypes: b.MatchEventTypes,
		Modes: b.Modes, RegistryContext: b.Context,
	}
}

// BundleSchemas writes versions from any source, with their references and registry ids, to
// one file that a program can embed. The bundle includes the options Semantics, Policies, Modes,
// Registry, RegistryContext, Version, MaxBytes, Rules, Topics, EventTypes, MatchEventTypes and
// CloudEvents.Accept, and a checksum. The same input always gives the same bytes.
func BundleSchemas(versions []*evctl.Schema, o Options) ([]byte, error) {
	return writeBundle(bundlefile.Bundle{Versions: versions}, bundle(o, versions))
}

// WriteBundle is [BundleSchemas] for the schemas in fsys, laid out as for [FromFS]. The
// schemas in named supply the registry ids. Options.Policies overrides subject.yaml.
func WriteBundle(fsys fs.FS, o Options, named ...*evctl.Schema) ([]byte, error) {
	contents, err := embedded.Read(fsys)
	for _, subject := range slices.Sorted(maps.Keys(contents.Broken)) {
		err = errors.Join(err, contents.Broken[subject])
	}
	if err != nil {
		return nil, fmt.Errorf("write bundle: %w", err)
	}
	maps.Copy(contents.Policies, o.Policies)
	o.Policies = contents.Policies
	return writeBundle(bundlefile.Bundle{Versions: contents.Versions, Skipped: contents.Skipped}, bundle(o, named))
}

func writeBundle(b bundlefile.Bundle, options bundled) (data []byte, err error) {
	if b.Options, err = json.Marshal(options); err != nil {
		return nil, fmt.Errorf("write bundle: options: %w", err)
	}
	for _, topic := range options.Topics {
		b.HasSubjectLists = b.HasSubjectLists || strings.Contains(topic.Subject, ",")
	}
	if data, err = bundlefile.Write(b, len(options.Topics) > 0); err != nil {
		return nil, fmt.Errorf("write bundle: %w", err)
	}
	return data, nil
}

// FromBundle reads what evctl bundle, [BundleSchemas] or [WriteBundle] wrote. It returns an
// error if the checksum does not match. [Files.Options] returns the bundle's options.
func FromBundle(data []byte) (*Files, error) {
	b, err := bundlefile.Read(data)
	if err != nil {
		return nil, fmt.Errorf("read bundle: %w", err)
	}
	var stored bundled
	if err := json.Unmarshal(b.Options, &stored); err != nil {
		return nil, fmt.Errorf("read bundle: options: %w", err)
	}
	files := &Files{skipped: b.Skipped, options: stored.options()}
	var local []*evctl.Schema
	for _, v := range b.Versions {
		name := stored.Names[v.SchemaRef.String()]
		v.ID, v.GUID, v.GlueID = name.ID, name.GUID, name.Glue
		if v.Registry == bundlefile.RemoteOnly {
			files.remoteOnly = append(files.remoteOnly, v)
		} else {
			local = append(local, v)
		}
	}
	files.subjects = groupBySubject(local)
	return files, nil
}

// remoteOnlyVersions returns the schemas of a bundle that only their ids find.
func remoteOnlyVersions(source evctl.Source) []*evctl.Schema {
	if files, ok := source.(*Files); ok {
		return files.remoteOnly
	}
	return nil
}
