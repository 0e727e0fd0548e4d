// Package engine is the gate's one function: a change, a policy and a scope go in, and a result
// comes out. Each pass of a run is a call with other arguments:
//
//	pass                          change                          policy
//	the check                     the pull request                its own
//	the base branch's policy      the same                        the base branch's
//	the base branch's contracts   with those contracts put back   the base branch's
//	the base branch's findings    undone                          the caller's
//	the trial of evctl init       one past commit                 today's
package engine

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/coverage"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/protomoves"
	"github.com/evctl/evctl/ci/internal/registries"
	"github.com/evctl/evctl/ci/internal/servicecheck"
)

// An Engine runs checks. It holds only caches and clients, and is not safe for concurrent use.
type Engine struct {
	check.Tools
	protoLogs map[string]*protomoves.Log // by base commit
}

// New returns an engine with empty caches.
func New(tools check.Tools) *Engine {
	return &Engine{Tools: tools, protoLogs: map[string]*protomoves.Log{}}
}

// Check checks a change under a policy, as far as the scope says. The findings have their
// rules' own severities, and none is waived.
func (e *Engine) Check(ctx context.Context, c *change.Change, p *policy.Policy, s check.Scope) (*check.Result, error) {
	result, err := e.Open(ctx, c, p, s)
	if err != nil {
		return nil, err
	}
	if err := e.runFamilies(ctx, result); err != nil {
		return nil, err
	}
	if !s.Has(check.Schemas) {
		return result, gocode.RequireCode(result)
	}
	return result, nil
}

// CheckInput is Check for registries that are open already.
func (e *Engine) CheckInput(ctx context.Context, in *check.Input) (*check.Result, error) {
	result := e.newResult(in)
	return result, e.runFamilies(ctx, result)
}

// Open opens the registries of a check, and returns a result without findings.
func (e *Engine) Open(ctx context.Context, c *change.Change, p *policy.Policy, s check.Scope) (*check.Result, error) {
	in := check.Input{Tools: e.Tools, Change: c, Policy: p, Scope: s}
	opened, notes, err := registries.Open(ctx, in)
	if err != nil {
		return nil, err
	}
	in.Registries = opened
	result := e.newResult(&in)
	result.Notes = append(result.Notes, notes...)
	return result, nil
}

func (e *Engine) newResult(in *check.Input) *check.Result {
	result := check.NewResult(in)
	base := &baseBranch{engine: e, own: result, answers: map[baseQuestion]baseAnswer{}}
	result.BaseFindings = base.findings
	result.BaseServices = base.services
	return result
}

// A step checks one part of an input. It notes in out what it has looked at.
type step struct {
	part check.Part
	run  func(ctx context.Context, in *check.Input, out *check.Result) ([]evctl.Finding, error)
}

func (e *Engine) runFamilies(ctx context.Context, out *check.Result) error {
	in := out.Input
	steps := []step{
		{check.Schemas, e.checkSubjects},
		{check.Schemas, checkSamples},
		{check.GoCode, gocode.Lint},
		{check.OtherCode, checkOtherLanguages},
		{check.Services, servicecheck.Check},
		{check.Consumers, servicecheck.CheckConsumers},
	}
	for _, s := range steps {
		if !in.Scope.Has(s.part) {
			continue
		}
		found, err := s.run(ctx, in, out)
		if err != nil {
			return err
		}
		out.Findings = append(out.Findings, found...)
	}
	out.Findings = withoutRepeats(out.Findings)
	if in.Scope.Has(check.Coverage) {
		coverage.Files(ctx, in, out)
	}
	return nil
}
