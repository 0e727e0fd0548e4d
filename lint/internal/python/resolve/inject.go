package resolve

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/python/syntax"
)

// An injection is a binding that a variable gets from outside its scope.
type injection struct {
	variable *variable
	binding  binding
}

// A remoteAssignment sets an element or another object's attribute, as in clients.producer = KafkaProducer().
type remoteAssignment struct {
	target  *syntax.Node
	binding binding
}

func (p *Program) remoteAssignments(assignments []remoteAssignment) []injection {
	var found []injection
	for _, a := range assignments {
		for _, v := range p.variablesOf(a.binding.Scope, a.target) {
			found = append(found, injection{variable: v, binding: a.binding})
		}
	}
	return found
}

// arguments binds the arguments of the calls to the parameters whose type is not declared.
func (p *Program) arguments(calls []Expression) []injection {
	defined := map[string]bool{}
	for _, s := range p.Scopes {
		defined[s.Node.Text] = true
	}
	var found []injection
	for _, call := range calls {
		// Most calls go to libraries, and their receivers need no evaluation.
		if f := call.Node.Value; len(call.Node.Args) == 0 || f.Is(syntax.Attribute) && !defined[f.Text] {
			continue
		}
		for _, callee := range p.Callees(call.Scope, call.Node.Value) {
			for i, argument := range call.Node.Args {
				parameter := parameterFor(callee, i, argument)
				if parameter == nil || len(flatMap(p.evaluate(callee.Parent, parameter.Type), instantiate)) > 0 {
					continue
				}
				b := binding{Expression: Expression{Scope: call.Scope, Node: argument}, convert: func(v Value) []Value {
					// A helper such as retry(f) would seem to run the callbacks of all callers.
					if v.isBuiltin() || v.Kind == Function && callee.Node.Text != "__init__" {
						return nil
					}
					return []Value{v}
				}}
				found = append(found, injection{variable: callee.variables.declare(parameter.Text), binding: b})
			}
		}
	}
	return found
}

// parameterFor returns the named parameter that receives the argument at the position, or nil.
func parameterFor(callee *Scope, position int, argument *syntax.Node) *syntax.Node {
	if callee.hasReceiver() {
		position++
	}
	for i, parameter := range callee.Node.Args {
		switch {
		case argument.Is(syntax.Keyword):
			if parameter.Text == argument.Text {
				return parameter
			}
		case strings.HasPrefix(parameter.Text, "*"):
			return nil
		case i == position:
			return parameter
		}
	}
	return nil
}

// isAppState reports whether the expression is named like an object on which applications keep shared clients.
func isAppState(n *syntax.Node) bool {
	return strings.HasSuffix(n.Text, "_app") || slices.Contains([]string{"app", "application", "state", "ctx", "g", "_local", "thread_local"}, n.Text)
}
