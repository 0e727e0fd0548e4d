package sources

import (
	"context"
	"errors"
	"net"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// backends lists the kinds of remote registry. The first that is configured is used.
func backends() []backend {
	return []backend{
		glueBackend{},
		confluentBackend{},
	}
}

// A backend is one kind of remote registry.
type backend interface {
	configured(config.Registry) bool
	// open makes a client without sending a request. Credentials come from the environment.
	open(config.Registry, registry.Namer) (Remote, error)
	// host names the registry in reports, without credentials.
	host(config.Registry) string
	admin(c config.Registry, name string) Admin
}

// A Remote is the client of a remote registry.
type Remote interface {
	evctl.Source
	// Mode returns a subject's compatibility mode and the registry's own name for it.
	// A mode that evctl does not know is an error with a name; for no mode, see [IsNoMode].
	Mode(ctx context.Context, subject string) (mode evctl.Mode, name string, err error)
	// Subjects lists the subjects that fit the subject name template, by our names.
	Subjects(ctx context.Context) ([]string, error)
	// RemoteSubjects lists all subjects by the registry's own names, sorted, whether or
	// not they fit the subject name template.
	RemoteSubjects(ctx context.Context) ([]string, error)
	// DeletedAfter returns the deleted versions above a number that the registry still
	// knows, ascending.
	DeletedAfter(ctx context.Context, subject string, version int) ([]*evctl.Schema, error)
	// Register adds a version unless the subject has it, and returns its number or why the
	// registry refuses it. A refused version has a number if the registry keeps it.
	// mode is nil unless the subject is new.
	Register(ctx context.Context, s *evctl.Schema, mode *evctl.Mode) (version int, refusal string, err error)
	// byHeader returns the versions that a wire header identifies, and none for the
	// header of another kind of registry.
	byHeader(ctx context.Context, header wire.Name) ([]*evctl.Schema, error)
}

// A DryRunner is a Remote that can check a schema without registering it. For a schema
// that it cannot submit, see [IsNotAsked].
type DryRunner interface {
	WouldRefuse(ctx context.Context, subject string, s *evctl.Schema) (refused bool, reason string, err error)
}

func backendOf(c config.Registry) backend {
	for _, b := range backends() {
		if b.configured(c) {
			return b
		}
	}
	return nil
}

// OpenRemote returns a client of the configured remote registry, or nil if there is none.
// locals supply topics and record names; see [NamesOf].
func OpenRemote(c config.Registry, locals ...*dir.Registry) (Remote, error) {
	if b := backendOf(c); b != nil {
		return b.open(c, NamesOf(c.SubjectName, locals...))
	}
	return nil, nil
}

// OpenVerbatim returns a client that takes and returns the registry's own subject names.
// A remote registry must be configured.
func OpenVerbatim(c config.Registry) (Remote, error) { return backendOf(c).open(c, verbatim{}) }

// Host names the configured remote registry in reports. It is empty if there is none.
func Host(c config.Registry) string {
	if b := backendOf(c); b != nil {
		return b.host(c)
	}
	return ""
}

// ResolveRemote loads a version from the remote registry, which the user called name.
func ResolveRemote(ctx context.Context, cfg *config.Config, name string, ref evctl.SchemaRef) (*evctl.Schema, error) {
	if cfg == nil || backendOf(cfg.Registry) == nil {
		return nil, usage.Errorf("set registry.url in evctl.yaml", "%s:%s: no remote registry is configured", name, ref)
	}
	if cfg.Registry.Name != "" && name != cfg.Registry.Name {
		return nil, usage.Errorf("want "+cfg.Registry.Name+":"+ref.String(), "%s:%s: the configured registry is %s", name, ref, cfg.Registry.Name)
	}
	var locals []*dir.Registry
	if cfg.Root != "" && HasLocal(ctx, cfg) {
		local, err := dir.Open(WorkTree(ctx, cfg), Layout(cfg))
		if err != nil {
			return nil, usage.Wrap(err, "evctl config verify")
		}
		locals = append(locals, local)
	}
	remote, err := OpenRemote(cfg.Registry, locals...)
	if err != nil {
		return nil, err
	}
	if ref.Registry != "" { // the part before the slash belongs to the subject
		ref.Subject, ref.Registry = ref.Registry+"/"+ref.Subject, ""
	}
	schema, err := remote.Get(ctx, ref)
	if errors.Is(err, evctl.ErrNotFound) {
		return nil, usage.Wrap(err, "the registry at "+Host(cfg.Registry)+" does not have this schema")
	}
	return schema, err
}

// WithOfflineHint adds a hint about --offline to a network error, and returns any
// other error unchanged.
func WithOfflineHint(err error) error {
	var network *net.OpError
	if errors.As(err, &network) {
		return unreachableError{err}
	}
	return err
}

// HasOfflineHint reports whether [WithOfflineHint] added its hint to err.
func HasOfflineHint(err error) bool {
	_, has := errors.AsType[unreachableError](err)
	return has
}

type unreachableError struct{ error }

func (e unreachableError) Unwrap() error { return e.error }

func (unreachableError) Hints() []string { return []string{"--offline skips the remote registry"} }
