package envelope

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/embedded"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Files is a source in memory, for programs that carry their schemas with them.
// [FromFS] and [FromBundle] return one.
type Files struct {
	subjects map[string][]*evctl.Schema // ascending
	broken   map[string]error           // by subject: why it cannot be read
	skipped  map[string]error           // by path: schema files that are not loaded
	options  Options

	remoteOnly []*evctl.Schema // see bundlefile.RemoteOnly
	registry   evctl.Source    // see WithRegistry; may be nil
	ignoresIDs bool            // WithRegistry got a mock
}

var _ evctl.Source = (*Files)(nil)

// FromFS reads all schemas below fsys, which holds REGISTRY/SUBJECT/1.json and so on:
// os.DirFS of the schemas folder, or fs.Sub of an embed.FS. It reads the same file types as
// evctl check, resolves references in the same way, and applies the keys message, retired and
// references of subject.yaml. [Files.Options] has the key policy.
//
// A subject that cannot be read is an error of [Files.Versions] only. A folder in another
// layout is an error of FromFS: use evctl bundle and [FromBundle] for it.
//
// FromFS does not read evctl.yaml, so import-roots, exclude, modes and registry ids also need a bundle.
func FromFS(fsys fs.FS) (*Files, error) {
	contents, err := embedded.Read(fsys)
	if err != nil {
		return nil, fmt.Errorf("read schemas: %w", err)
	}
	s := &Files{subjects: groupBySubject(contents.Versions), broken: contents.Broken, skipped: contents.Skipped}
	for subject := range s.broken {
		s.subjects[subject] = nil
	}
	if len(contents.Policies) > 0 {
		s.options.Policies = contents.Policies
	}
	return s, nil
}

func groupBySubject(all []*evctl.Schema) map[string][]*evctl.Schema {
	subjects := map[string][]*evctl.Schema{}
	for _, v := range all {
		subjects[v.Subject] = append(subjects[v.Subject], v)
	}
	for _, versions := range subjects {
		slices.SortStableFunc(versions, func(a, b *evctl.Schema) int { return cmp.Compare(a.Version, b.Version) })
	}
	return subjects
}

// Options returns the options that a bundle was written with, so that a producer validates
// as evctl validate does. After [FromFS], only Policies is set. Topics is a copy that callers may add to.
func (s *Files) Options() Options {
	options := s.options
	options.Topics = map[string]TopicOptions{}
	maps.Copy(options.Topics, s.options.Topics)
	return options
}

// registryTimeout is the FetchTimeout of [Files.WithRegistry].
const registryTimeout = 2 * time.Second

// WithRegistry returns a copy of the files whose schema ids are resolved by a registry of package
// confluent or glue. The ids that a bundle stores are dropped, so one bundle serves every
// environment. The copy's options have a FetchTimeout of 2 seconds.
//
// A Validator asks the registry when a record first has an id, and never at start-up. While
// the registry is down, a writer's record must match a bundled version of its topic's subject.
//
// A Confluent registry without a context gets the bundle's. If its address is empty, the result
// is s. With mock://, the bundled versions judge each record whatever its id, as tests need.
func (s *Files) WithRegistry(registry evctl.Source) *Files {
	isMock := false
	if r, ok := registry.(interface {
		ForBundle(string) (evctl.Source, bool)
	}); ok {
		if registry, isMock = r.ForBundle(s.options.RegistryContext); registry == nil && !isMock {
			return s
		}
	}
	joined := &Files{subjects: map[string][]*evctl.Schema{}, broken: s.broken, skipped: s.skipped, options: s.options, registry: registry}
	joined.options.FetchTimeout = registryTimeout
	for subject, versions := range s.subjects {
		joined.subjects[subject] = withoutIDs(versions)
	}
	if isMock {
		joined.ignoresIDs, joined.remoteOnly = true, withoutIDs(s.remoteOnly)
	}
	return joined
}

func withoutIDs(versions []*evctl.Schema) (copies []*evctl.Schema) {
	for _, v := range versions {
		own := *v
		own.ID, own.GUID, own.GlueID = 0, "", ""
		copies = append(copies, &own)
	}
	return copies
}

// Subjects lists all subjects, sorted.
func (s *Files) Subjects() []string { return slices.Sorted(maps.Keys(s.subjects)) }

// Versions implements evctl.Source. For the path of a schema file that is not loaded, it
// returns the reason.
func (s *Files) Versions(_ context.Context, subject string) ([]*evctl.Schema, error) {
	return s.subjects[subject], cmp.Or(s.broken[subject], s.skipped[subject])
}

// Get implements evctl.Source. A ref's registry that does not have the subject is taken
// for the first folder of a subject's name.
func (s *Files) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	if err := s.broken[ref.Subject]; err != nil {
		return nil, err
	}
	for _, schema := range slices.Backward(s.subjects[ref.Subject]) {
		if (ref.Version == 0 || ref.Version == schema.Version) && (ref.Registry == "" || ref.Registry == schema.Registry) {
			return schema, nil
		}
	}
	if ref.Registry != "" {
		return s.Get(ctx, evctl.SchemaRef{Subject: ref.Registry + "/" + ref.Subject, Version: ref.Version})
	}
	return nil, fmt.Errorf("%s: %w", ref, evctl.ErrNotFound)
}

// absoluteID returns the $id (in draft 4: id) of a document, or "" if it is not absolute.
func absoluteID(schema *evctl.Schema) string {
	doc, err := jsondoc.Parse(schema.File, schema.Text)
	if err != nil || schema.Format != evctl.JSON {
		return "" // compiling it says so
	}
	for _, keyword := range []string{"$id", "id"} {
		if id := doc.Root.Get(keyword); id != nil && strings.Contains(id.Text, ":") {
			uri, _, _ := strings.Cut(id.Text, "#")
			return uri
		}
	}
	return ""
}
