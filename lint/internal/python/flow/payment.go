package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/judge"
	"github.com/evctl/evctl/lint/internal/python/resolve"
	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// A Payment is a call that moves money.
type Payment struct {
	In          *judge.Routine
	Pos         evctl.Position
	Label       string
	IsUndecided bool // the options come from other code, and no code names a key
}

// payment records a payment, unless the payment may have an idempotency key.
func (g *graph) payment(c *call, site *judge.Call) {
	isKey := func(n *syntax.Node) bool {
		isNone := n.Value.Is(syntax.Constant) && n.Value.Text == "None"
		return (n.Is(syntax.Keyword) && !isNone || n.Is(syntax.String)) && strings.EqualFold(strings.ReplaceAll(n.Text, "-", "_"), "idempotency_key")
	}
	p := Payment{In: g.routine, Pos: site.Pos, Label: site.Label}
	for i, arg := range c.args {
		if isKey(arg) {
			return
		}
		if arg.Is(syntax.Keyword) && slices.Contains([]string{"", "options", "headers"}, arg.Text) {
			arg = arg.Value
		} else if arg.Is(syntax.Keyword) || i == 0 { // StripeClient takes the options after the parameters
			continue
		}
		options := g.origin(arg)
		if contains(options.Scope.Node, isKey) { // the key may be added after the dictionary is created
			return
		}
		isUnpacked := func(pair *syntax.Node) bool { return pair.Target == nil }
		p.IsUndecided = p.IsUndecided || !options.Node.Is(syntax.Dict) || slices.ContainsFunc(options.Node.Args, isUnpacked)
	}
	namesKey := func(s *resolve.Scope) bool { return s.Parent == nil && contains(s.Node, isKey) }
	if !p.IsUndecided || !slices.ContainsFunc(g.names.Scopes, namesKey) {
		g.Payments = append(g.Payments, p)
	}
}
