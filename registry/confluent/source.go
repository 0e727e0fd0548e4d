package confluent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/subjectname"
	"github.com/evctl/evctl/registry"
)

var _ evctl.Source = (*Registry)(nil)

const (
	subjectPart  = "{subject}"
	parallel     = 4    // requests for the versions of one subject
	maxPlainName = 255  // bytes of a subject that every registry takes
	maxRefs      = 1000 // documents that one schema refers to, also through others
)

// answer is a version as the registry tells it.
type answer struct {
	Subject    string      `json:"subject"`
	Version    int         `json:"version"`
	ID         uint32      `json:"id"`
	GUID       string      `json:"guid"`       // from newer registries
	Type       string      `json:"schemaType"` // absent for Avro in older registries
	Text       string      `json:"schema"`
	References []reference `json:"references"`
	RuleSet    ruleSet     `json:"ruleSet"`
}

// A ruleSet holds the rules that Confluent's serializers run.
type ruleSet struct {
	DomainRules, MigrationRules, EncodingRules []struct{ Disabled bool }
}

func (s ruleSet) hasEnabledRule() bool {
	rules := slices.Concat(s.DomainRules, s.MigrationRules, s.EncodingRules)
	return slices.Contains(rules, struct{ Disabled bool }{false})
}

// reference is a document that a schema refers to by a name of its own.
type reference struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Version int    `json:"version"` // -1 for the newest
}

// RemoteSubjects lists every subject of the configured context, sorted, by the
// registry's own names without the context.
func (r *Registry) RemoteSubjects(ctx context.Context) ([]string, error) {
	listed, err := r.client.Subjects(ctx)
	if err != nil {
		return nil, r.wrap(ctx, "list subjects", err)
	}
	var names []string
	for _, qualified := range listed {
		if name, ok := r.unqualified(qualified); ok {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// unqualified removes the prefix ":.context:" from a subject in a response. It
// reports false for a subject of another context.
func (r *Registry) unqualified(subject string) (string, bool) {
	rest, qualified := strings.CutPrefix(subject, ":.")
	if !qualified {
		return subject, true
	}
	in, name, _ := strings.Cut(rest, ":")
	return name, in == strings.Trim(r.config.Context, ":.")
}

// Subjects lists the subjects, sorted, by our names. Those that the subject
// template does not fit are left out: they are not ours.
func (r *Registry) Subjects(ctx context.Context) ([]string, error) {
	names, err := r.RemoteSubjects(ctx)
	return subjectname.Local(names, r.ours), err
}

// Versions returns the versions of a subject, ascending, none if the registry
// does not know it. The error wraps ErrUnknownFormat if the subject's language
// is not one of ours.
func (r *Registry) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	theirs, err := r.theirs(subject)
	if err != nil {
		return nil, err
	}
	numbers, err := r.client.SubjectVersions(ctx, theirs)
	if said, ok := errors.AsType[*sr.ResponseError](err); ok && rejectsName(said, theirs) {
		return nil, fmt.Errorf("subject %q is not valid in a registry URL (HTTP %d): %w", theirs, said.StatusCode, evctl.ErrNotFound)
	}
	if err = r.wrap(ctx, "list versions of "+theirs, err); errors.Is(err, evctl.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	slices.Sort(numbers)
	versions := make([]*evctl.Schema, len(numbers))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for i, version := range numbers {
		group.Go(func() (err error) {
			versions[i], err = r.version(ctx, subject, theirs, version)
			return err
		})
	}
	return versions, group.Wait()
}

// DeletedAfter returns the soft-deleted versions of a subject above a number, ascending.
// Those that can no longer be read are left out.
func (r *Registry) DeletedAfter(ctx context.Context, subject string, version int) (deleted []*evctl.Schema, err error) {
	theirs, err := r.theirs(subject)
	if err != nil {
		return nil, err
	}
	withDeleted := sr.WithParams(ctx, sr.ShowDeleted)
	numbers, err := r.client.SubjectVersions(withDeleted, theirs)
	if err != nil && !isStatus(err, http.StatusNotFound) && !isStatus(err, http.StatusBadRequest) { // not offered by every registry
		return nil, r.wrap(ctx, "list deleted versions of "+theirs, err)
	}
	slices.Sort(numbers)
	for _, number := range slices.DeleteFunc(numbers, func(n int) bool { return n <= version }) {
		_, err := r.fetch(ctx, theirs, number) // found if it was registered a moment ago
		if errors.Is(err, evctl.ErrNotFound) {
			var a *answer
			if a, err = r.load(withDeleted, cacheKey{theirs, number, true}); err == nil {
				var v *evctl.Schema
				if v, err = r.resolve(ctx, subject, a); err == nil {
					deleted = append(deleted, v)
				}
			}
		}
		if err != nil && !errors.Is(err, evctl.ErrNotFound) && !errors.Is(err, ErrUnknownFormat) {
			return nil, err
		}
	}
	return deleted, nil
}

// Get returns one version; see evctl.Source.
func (r *Registry) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	if ref.Registry != "" && ref.Registry != r.config.Name {
		return nil, fmt.Errorf("%s: %w", ref, evctl.ErrNotFound)
	}
	theirs, err := r.theirs(ref.Subject)
	if err != nil {
		return nil, err
	}
	return r.version(ctx, ref.Subject, theirs, ref.Version)
}

// version reads one version with everything it refers to; 0 is the newest.
func (r *Registry) version(ctx context.Context, ours, theirs string, version int) (*evctl.Schema, error) {
	a, err := r.fetch(ctx, theirs, version)
	if err != nil {
		return nil, err
	}
	return r.resolve(ctx, ours, a)
}

// resolve returns a version with everything it refers to.
func (r *Registry) resolve(ctx context.Context, ours string, a *answer) (*evctl.Schema, error) {
	s, err := r.schema(a)
	if err != nil {
		return nil, err
	}
	s.SchemaRef = evctl.SchemaRef{Registry: r.config.Name, Subject: ours, Version: a.Version}
	s.ID, s.GUID = a.ID, strings.ToLower(a.GUID)
	s.HasRuleSet = a.RuleSet.hasEnabledRule()
	refs := map[string]*evctl.Schema{}
	if err := r.follow(ctx, a, refs); err != nil {
		return nil, fmt.Errorf("references of %s: %w", s.SchemaRef, err)
	}
	if len(refs) > 0 {
		s.Refs = refs
	}
	return s, nil
}

// follow collects the references of an answer, and theirs, by name.
func (r *Registry) follow(ctx context.Context, a *answer, refs map[string]*evctl.Schema) error {
	for _, ref := range a.References {
		if refs[ref.Name] != nil {
			continue
		}
		if len(refs) >= maxRefs {
			return fmt.Errorf("count exceeds the limit of %d", maxRefs)
		}
		if name, ok := r.unqualified(ref.Subject); ok {
			ref.Subject = name
		}
		if err := checkSubject(ref.Subject); err != nil {
			return err
		}
		inner, err := r.fetchAny(ctx, ref.Subject, max(ref.Version, 0))
		if err != nil {
			return err
		}
		s, err := r.schema(inner)
		if err != nil {
			return err
		}
		if ours, ok := r.ours(inner.Subject); ok {
			s.SchemaRef = evctl.SchemaRef{Registry: r.config.Name, Subject: ours, Version: inner.Version}
		}
		refs[ref.Name] = s
		if err := r.follow(ctx, inner, refs); err != nil {
			return err
		}
	}
	return nil
}

// fetch reads one version by the registry's own name of the subject, from
// memory if it was read before; 0 is the newest.
func (r *Registry) fetch(ctx context.Context, theirs string, version int) (*answer, error) {
	return r.load(ctx, cacheKey{subject: theirs, version: version})
}

// fetchAny is fetch that also finds a soft-deleted version. Such a version is no longer
// published, but records and other schemas still refer to it.
func (r *Registry) fetchAny(ctx context.Context, theirs string, version int) (*answer, error) {
	a, err := r.fetch(ctx, theirs, version)
	if version > 0 && errors.Is(err, evctl.ErrNotFound) {
		return r.load(sr.WithParams(ctx, sr.ShowDeleted), cacheKey{theirs, version, true})
	}
	return a, err
}

type cacheKey struct {
	subject string
	version int
	deleted bool
}

func (r *Registry) load(ctx context.Context, key cacheKey) (*answer, error) {
	theirs, version := key.subject, key.version
	if version > 0 {
		r.mu.Lock()
		known := r.cache[key]
		r.mu.Unlock()
		if known != nil {
			return known, nil
		}
	}
	number := "latest"
	if version > 0 {
		number = strconv.Itoa(version)
	}
	var a answer
	err := r.client.Do(ctx, http.MethodGet, "/subjects/"+url.PathEscape(theirs)+"/versions/"+number, nil, &a)
	if err != nil {
		return nil, r.wrap(ctx, fmt.Sprintf("read %s version %s", theirs, number), err)
	}
	if a.Version < 1 || version > 0 && a.Version != version {
		return nil, r.wrap(ctx, fmt.Sprintf("read %s version %s", theirs, number), fmt.Errorf("the registry returned version %d", a.Version))
	}
	a.Subject, key.version = theirs, a.Version
	r.mu.Lock()
	defer r.mu.Unlock()
	r.cache[key] = &a
	return &a, nil
}

func (r *Registry) schema(a *answer) (*evctl.Schema, error) {
	format, ok := map[string]evctl.Format{"": evctl.Avro, "AVRO": evctl.Avro, "JSON": evctl.JSON, "PROTOBUF": evctl.Protobuf}[a.Type]
	if !ok {
		return nil, fmt.Errorf("%s version %d is %s: %w", a.Subject, a.Version, oneLine(a.Type), ErrUnknownFormat)
	}
	file := fmt.Sprintf("%s@%d%s", a.Subject, a.Version, format.Ext())
	return &evctl.Schema{Format: format, File: file, Text: []byte(a.Text)}, nil
}

// theirs returns the registry's name of a subject.
func (r *Registry) theirs(subject string) (string, error) {
	subject = r.namer().Theirs(subject)
	return subject, checkSubject(subject)
}

// checkSubject refuses names that would turn a call into another one: the
// client cleans its paths.
func checkSubject(subject string) error {
	if subject == "" || subject == "." || subject == ".." {
		return fmt.Errorf("subject %q is not valid in a registry URL: %w", subject, evctl.ErrNotFound)
	}
	return nil
}

// rejectsName reports whether a server or a proxy failed on a name that is unusual in a path.
func rejectsName(said *sr.ResponseError, subject string) bool {
	unusual := url.PathEscape(subject) != subject || strings.Contains(subject, ":") || len(subject) > maxPlainName
	statuses := []int{http.StatusBadRequest, http.StatusNotFound, http.StatusRequestURITooLong, http.StatusUnprocessableEntity}
	return unusual && !isNotFound(said) && slices.Contains(statuses, said.StatusCode)
}

func (r *Registry) ours(theirs string) (string, bool) {
	return r.namer().Ours(theirs)
}

func (r *Registry) namer() registry.Namer {
	if r.config.Namer != nil {
		return r.config.Namer
	}
	return registry.Naming(r.config.SubjectTemplate)
}
