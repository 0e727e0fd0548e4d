package sources

import (
	"context"
	"errors"
	"net/url"
	"os"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/confluent"
)

// IsNotAsked reports whether an error means that a [DryRunner] could not submit a schema.
func IsNotAsked(err error) bool { return errors.Is(err, confluent.ErrNotAsked) }

// IsUnknownFormat reports whether an error means that evctl cannot read a remote subject's format.
func IsUnknownFormat(err error) bool { return errors.Is(err, confluent.ErrUnknownFormat) }

// IsUnreadable reports whether an error concerns one remote subject alone: its name, its
// format or a reference.
func IsUnreadable(err error) bool {
	return IsUnknownFormat(err) || errors.Is(err, evctl.ErrNotFound)
}

// confluentBackend is any registry with the API of Confluent Schema Registry.
type confluentBackend struct{}

func (confluentBackend) configured(c config.Registry) bool { return c.URL != "" }

func (confluentBackend) host(c config.Registry) string {
	var hosts []string
	for _, address := range c.URLs() {
		if u, err := url.Parse(address); err == nil {
			hosts = append(hosts, u.Host)
		}
	}
	return strings.Join(hosts, ", ")
}

func (confluentBackend) open(c config.Registry, names registry.Namer) (Remote, error) {
	if err := checkCredentials(c, ""); err != nil {
		return nil, err
	}
	client, err := confluent.Open(confluent.Config{
		URLs: c.URLs(), Name: c.Name, Context: c.Context, Namer: names,
	}.Environment(os.Getenv))
	if err != nil {
		return nil, usage.Wrap(err, "see registry in evctl.yaml and EVCTL_REGISTRY_… in the environment")
	}
	return confluentClient{client}, nil
}

type confluentClient struct{ *confluent.Registry }

var _ DryRunner = confluentClient{}

func (c confluentClient) byHeader(ctx context.Context, header wire.Name) ([]*evctl.Schema, error) {
	switch header.Format {
	case wire.Confluent:
		return c.ByID(ctx, header.ID)
	case wire.GUID:
		return c.ByGUID(ctx, header.Text())
	}
	return nil, nil
}
