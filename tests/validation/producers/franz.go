package producers

import (
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/franz"
)

func newClient(v *envelope.Validator, options ...kgo.Opt) (*franz.Client, error) {
	return franz.NewClient(&franz.Hook{Validator: v}, options...)
}
