package glue

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry"
)

// Config names a registry.
type Config struct {
	Name     string // ours: the first part of a schema ref
	Registry string // Glue's; empty means the same
	Region   string // empty means that of the environment
	Naming   registry.Naming
	Namer    registry.Namer // replaces Naming if it is set
}

// A Registry is one of Glue. It is safe for concurrent use.
type Registry struct {
	config Config
	client func() (*client, error)
}

var _ evctl.Source = (*Registry)(nil)

// Open reads and calls nothing yet: a run that does not ask needs no AWS profile.
func Open(c Config) *Registry {
	c.Registry = cmp.Or(c.Registry, c.Name)
	return &Registry{c, sync.OnceValues(func() (*client, error) { return newClient(c.Region) })}
}

const (
	parallel    = 4       // requests for the versions of one subject
	maxVersions = 100_000 // Glue's own limit on their numbers
)

// The statuses of a version.
const (
	available = "AVAILABLE"
	pending   = "PENDING"
	failure   = "FAILURE"
)

// An object is a request, or a part of one.
type object map[string]any

func (r *Registry) call(ctx context.Context, operation string, in object, out any) error {
	c, err := r.client()
	if err == nil {
		err = c.call(ctx, operation, in, out)
	}
	if err == nil {
		return nil
	}
	if id, ok := in["SchemaId"].(object); ok {
		operation += fmt.Sprint(" of ", id["SchemaName"])
	}
	return fmt.Errorf("AWS Glue, registry %s: %s: %w", r.config.Registry, operation, err)
}

func (r *Registry) id(subject string) object {
	return object{"RegistryName": r.config.Registry, "SchemaName": r.namer().Theirs(subject)}
}

// A summary is what Glue says of a subject as a whole.
type summary struct {
	Compatibility       string
	LatestSchemaVersion int
	NextSchemaVersion   int
	SchemaCheckpoint    int
}

// summary is the zero value for a subject that is not there. That the registry is
// not there is an error: behind a misspelt name every change would pass.
func (r *Registry) summary(ctx context.Context, subject string) (s summary, err error) {
	err = r.call(ctx, "GetSchema", object{"SchemaId": r.id(subject)}, &s)
	if errors.Is(err, evctl.ErrNotFound) {
		err = r.call(ctx, "GetRegistry", object{"RegistryId": object{"RegistryName": r.config.Registry}}, &struct{}{})
	}
	switch last := max(s.LatestSchemaVersion, s.NextSchemaVersion-1); {
	case errors.Is(err, evctl.ErrNotFound):
		err = r.noRegistry()
	case s.LatestSchemaVersion < 0 || last > maxVersions:
		err = fmt.Errorf("AWS Glue schema %s has %d versions, which exceeds the limit of %d", subject, last, maxVersions)
	}
	return s, err
}

// ErrNoMode is what Mode says of a subject that is not there: Glue has no default.
var ErrNoMode = errors.New("the subject has no compatibility mode yet")

// Mode returns the compatibility mode that Glue holds a subject to, and its own
// word for it. A word that is none of ours, DISABLED, is an error.
func (r *Registry) Mode(ctx context.Context, subject string) (evctl.Mode, string, error) {
	s, err := r.summary(ctx, subject)
	if err != nil || s == (summary{}) {
		return evctl.Mode{}, "", cmp.Or(err, ErrNoMode)
	}
	mode, err := evctl.ParseMode(s.Compatibility)
	return mode, s.Compatibility, err
}

// Checkpoint returns the oldest version that Glue compares a new version with, or 0
// for a subject that is not there. Earlier versions stay published.
func (r *Registry) Checkpoint(ctx context.Context, subject string) (int, error) {
	s, err := r.summary(ctx, subject)
	return s.SchemaCheckpoint, err
}

// Versions returns those of a subject that are available, ascending: none that is
// deleted, pending, or has failed Glue's check.
func (r *Registry) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	numbers, err := r.numbers(ctx, subject)
	if err != nil {
		return nil, err
	}
	versions := make([]*evctl.Schema, len(numbers))
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallel)
	for i, n := range numbers {
		group.Go(func() (err error) {
			versions[i], err = r.numbered(ctx, subject, n)
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	return slices.DeleteFunc(versions, func(s *evctl.Schema) bool { return s == nil }), nil
}

// Get returns one version; see evctl.Source.
func (r *Registry) Get(ctx context.Context, ref evctl.SchemaRef) (s *evctl.Schema, err error) {
	switch {
	case ref.Registry != "" && ref.Registry != r.config.Name:
	case ref.Version > maxVersions: // Glue answers such a number with an error
	case ref.Version > 0:
		s, err = r.numbered(ctx, ref.Subject, ref.Version)
	default:
		var numbers []int
		numbers, err = r.numbers(ctx, ref.Subject)
		for i := len(numbers) - 1; i >= 0 && s == nil && err == nil; i-- {
			s, err = r.numbered(ctx, ref.Subject, numbers[i])
		}
	}
	if s == nil && err == nil {
		err = fmt.Errorf("%s: %w", ref, evctl.ErrNotFound)
	}
	return s, err
}

// ByID returns the version whose SchemaVersionId it is, a UUID as text; none if
// that is of no subject of ours in this registry.
func (r *Registry) ByID(ctx context.Context, id string) ([]*evctl.Schema, error) {
	s, err := r.version(ctx, object{"SchemaVersionId": id})
	if s == nil {
		return nil, err
	}
	return []*evctl.Schema{s}, nil
}

func (r *Registry) numbered(ctx context.Context, subject string, n int) (*evctl.Schema, error) {
	return r.version(ctx, r.byNumber(subject, n))
}

func (r *Registry) byNumber(subject string, n int) object {
	return object{"SchemaId": r.id(subject), "SchemaVersionNumber": object{"VersionNumber": n}}
}

// version returns nil for one that is not available, or not ours.
func (r *Registry) version(ctx context.Context, which object) (*evctl.Schema, error) {
	s, status, err := r.anyVersion(ctx, which)
	if status != available {
		return nil, err
	}
	return s, nil
}

// anyVersion returns a version and its status, or neither for one that is not there, or not ours.
func (r *Registry) anyVersion(ctx context.Context, which object) (_ *evctl.Schema, status string, _ error) {
	var v struct {
		SchemaArn, SchemaVersionID, SchemaDefinition, DataFormat, Status string
		VersionNumber                                                    int
	}
	if err := r.call(ctx, "GetSchemaVersion", which, &v); err != nil && !errors.Is(err, evctl.ErrNotFound) {
		return nil, "", err
	}
	_, theirs, _ := strings.Cut(v.SchemaArn, ":schema/"+r.config.Registry+"/")
	subject, ours := r.namer().Ours(theirs)
	if !ours {
		return nil, "", nil
	}
	format := evctl.Format(strings.ToLower(v.DataFormat))
	if format != evctl.JSON && format != evctl.Avro && format != evctl.Protobuf {
		return nil, "", fmt.Errorf("AWS Glue schema %q has unsupported format %q, want JSON, AVRO or PROTOBUF", theirs, v.DataFormat)
	}
	return &evctl.Schema{
		SchemaRef: evctl.SchemaRef{Registry: r.config.Name, Subject: subject, Version: v.VersionNumber},
		Format:    format, File: fmt.Sprintf("%s@%d%s", theirs, v.VersionNumber, format.Ext()),
		Text: []byte(v.SchemaDefinition), GlueID: strings.ToLower(v.SchemaVersionID),
	}, v.Status, nil
}

func (r *Registry) namer() registry.Namer {
	if r.config.Namer != nil {
		return r.config.Namer
	}
	return r.config.Naming
}
