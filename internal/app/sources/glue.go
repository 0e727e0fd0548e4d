package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"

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

func (glueBackend) open(c config.Registry, names registry.Namer) (Remote, error) {
	return glueClient{glue.Open(glue.Config{Name: c.Name, Registry: c.Glue.Registry, Region: c.Glue.Region, Namer: names})}, nil
}

type glueClient struct{ *glue.Registry }

// DeletedAfter returns nothing: Glue keeps no deleted version.
func (glueClient) DeletedAfter(context.Context, string, int) ([]*evctl.Schema, error) {
	return nil, nil
}

// Numbering holds the numbers that a registry has given to versions that it does not publish.
type Numbering = glue.Numbering

// NumberingOf returns the zero value unless the registry numbers a version before it checks
// the version, as only Glue does. known is the number of the latest version that was read.
func NumberingOf(ctx context.Context, remote Remote, subject string, known int) (Numbering, error) {
	if c, ok := remote.(glueClient); ok {
		return c.Numbering(ctx, subject, known)
	}
	return Numbering{}, nil
}

// CheckpointNote returns a note if a remote registry compares new versions of a subject
// with fewer versions than its transitive mode suggests. Only Glue has checkpoints.
func CheckpointNote(ctx context.Context, remote Remote, subject, mode string) ([]string, error) {
	c, ok := remote.(glueClient)
	if !ok || !strings.HasSuffix(mode, "_ALL") {
		return nil, nil
	}
	checkpoint, err := c.Checkpoint(ctx, subject)
	if err != nil || checkpoint <= 1 {
		return nil, err
	}
	return []string{fmt.Sprintf("AWS Glue checks %s from its checkpoint, version %d; evctl also checks earlier versions until they are retired", subject, checkpoint)}, nil
}

func (c glueClient) byHeader(ctx context.Context, header wire.Name) ([]*evctl.Schema, error) {
	if header.Format != wire.Glue {
		return nil, nil
	}
	return c.ByID(ctx, header.Text())
}
