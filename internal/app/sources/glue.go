package sources

import (
	"cmp"
	"context"
	"errors"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/glue"
)

// IsNoMode reports whether an error means that a remote registry has no compatibility mode for a subject.
func IsNoMode(err error) bool { return errors.Is(err, glue.ErrNoMode) }

// glueBackend is the AWS Glue Schema Registry. It is not a DryRunner: Glue checks
// a schema only when the schema is registered.
type glueBackend struct{}

func (glueBackend) configured(c config.Registry) bool { return c.Glue != config.Glue{} }

func (glueBackend) host(c config.Registry) string { return "glue:" + cmp.Or(c.Glue.Registry, c.Name) }

func (glueBackend) open(c config.Registry) (Remote, error) {
	return glueClient{glue.Open(glue.Config{Name: c.Name, Registry: c.Glue.Registry, Region: c.Glue.Region, Naming: registry.Naming(c.SubjectName)})}, nil
}

type glueClient struct{ *glue.Registry }

func (c glueClient) byHeader(ctx context.Context, header wire.Name) ([]*evctl.Schema, error) {
	if header.Format != wire.Glue {
		return nil, nil
	}
	return c.ByID(ctx, header.Text())
}
