package decide

import (
	"context"

	"github.com/evctl/evctl"
)

// Published is a Decider for a registry, whose old versions cannot be changed. It gives
// the answer of a pull request's check under the default configuration.
type Published struct{ Engine evctl.Decider }

// Decide implements evctl.Decider.
func (p Published) Decide(ctx context.Context, change evctl.Change) (evctl.Judgement, error) {
	answer, err := Question{Change: change, History: true}.Ask(ctx, p.Engine)
	return answer.Judgement, err
}
