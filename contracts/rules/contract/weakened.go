package contract

import "github.com/evctl/evctl"

// Weakened reports a contract that promises less than on the base branch.
var Weakened = evctl.Rule{
	ID:       "contract/weakened",
	Severity: evctl.Error,
	Doc: `A change deletes a service's contract, or makes it promise less than on the base branch.

The standard's rules check what a contract declares and the files that it names. A weaker contract makes failures
disappear while the service stays the same. These edits count:

- the contract is deleted, unless all of the service's code is deleted too;
- ` + "`moneyMoving`" + `, ` + "`sideEffecting`" + `, ` + "`sideEffect`" + ` or ` + "`sideEffects`" + ` is taken away;
- ` + "`tier: best_effort`" + `, ` + "`mode: natural_key`" + `, ` + "`mode: webhook`" + ` or ` + "`mode: none`" + ` is added;
- a TTL, retention, ` + "`redelivery`" + ` or ` + "`replayWindow`" + ` is shorter or gone;
- an input is no longer named: OpenAPI, migrations, retry configuration, metrics, samples, a connector or evidence;
- an evidence file is deleted, a failure leaves it without a pass, or a failure becomes a pass while the service is unchanged.

A new operation weakens nothing. Neither does the first mode of an operation that the contract left open, as ` + "`{}`" + ` or
unlisted, unless the operation required a key. But ` + "`mode: none`" + ` counts if the operation is known to write or pay, or is
an old one past its due date.

Without an approved exception, the change is still checked under the base branch's contract.

Restore the value, or first merge an approved exception for the finding. It is an error if the base branch names
` + "`org.approvers`" + `, and a warning otherwise. The base branch's configuration sets its severity.`,
}
