package probe

import (
	"context"
	"errors"
)

// Tests lists the tests in the order in which they run.
func Tests() []Test { return nil }

// NewPlan checks the configuration and returns what Run would send. It uses no network.
func NewPlan(Config) (Plan, error) { return Plan{}, errors.ErrUnsupported }

// Run probes the operations. An error means a bad configuration, a refused target or a stub that cannot listen; nothing was sent.
func Run(context.Context, Config) (Report, error) { return Report{}, errors.ErrUnsupported }
