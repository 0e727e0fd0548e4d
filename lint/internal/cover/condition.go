package cover

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// A constant is what a request knows of a value: an equals sign and its text, or notNil. It is
// empty if nothing is known. The setup makes none, because configuration may replace its values.
type constant string

const (
	notNil  constant = "not nil"
	isTrue  constant = "=true"
	isFalse constant = "=false"
)

// know returns a constant if the present run uses constants.
func (m *machine) know(c constant) constant {
	if m.method == "" || m.lenient && m.probe != nil {
		return ""
	}
	return c
}

// constant returns what is known of all alternatives of a value.
func (v *object) constant() constant {
	if v == nil {
		return ""
	}
	if len(v.either) == 0 {
		return v.known
	}
	first := v.either[0].constant()
	if slices.ContainsFunc(v.either[1:], func(other *object) bool { return other.constant() != first }) {
		return ""
	}
	return first
}

func truth(holds bool) constant { return constant("=" + strconv.FormatBool(holds)) }

// shows reports whether a look-up by the key can give a condition the outcome of arm i of a branch.
func (v *object) shows(i int) bool {
	return v != nil && (v.dependence >= onAnswer && !v.moot[i] || slices.ContainsFunc(v.either, func(one *object) bool { return one.shows(i) }))
}

// operate evaluates an operator.
func (m *machine) operate(f *frame, n *wiring.Node) *object {
	if n.Name == "&&" || n.Name == "||" {
		return m.connect(f, n)
	}
	values := m.evalAll(f, n.Kids)
	v, x := &object{dependence: strongest(values)}, values[0].constant()
	switch n.Name {
	case "!":
		v.moot = [2]bool{!values[0].shows(1), !values[0].shows(0)}
		v.known = compare("==", x, isFalse)
	case wiring.NotNil, wiring.Failed:
		v.moot[0] = n.Name == wiring.Failed && v.dependence == onAnswer // writing a log may fail as well
		if x == notNil || x == noKey {                                  // the values of an absent header are nil
			v.known = truth(x == notNil)
		}
	case wiring.Length:
		if x != "" && x != notNil {
			v.known = constant("=" + strconv.Itoa(len(x)-1))
		}
	default:
		v.known = compare(n.Name, x, values[1].constant())
	}
	return v
}

// connect gives && and || the meaning of nested branches.
func (m *machine) connect(f *frame, n *wiring.Node) *object {
	short, both := isFalse, 0 // the outcome that one operand settles, and the arm that needs both
	if n.Name == "||" {
		short, both = isTrue, 1
	}
	x := m.eval(f, &n.Kids[0])
	if x.constant() == short {
		return x
	} else if x.constant() != "" {
		return m.eval(f, &n.Kids[1])
	}
	var y *object
	if m.perhaps(func() { y = m.eval(f, &n.Kids[1]) }); y.constant() == short {
		return y
	} else if y.constant() != "" {
		return x
	}
	v := &object{dependence: max(x.depends(), y.depends())}
	v.moot[both], v.moot[1-both] = !x.shows(both) || !y.shows(both), !x.shows(1-both) && !y.shows(1-both)
	return v
}

// compare returns the result of a comparison. Only integers have an order.
func compare(operator string, x, y constant) constant {
	if x == "" || y == "" || x == notNil || y == notNil {
		return ""
	}
	a, errA := strconv.Atoi(string(x[1:]))
	b, errB := strconv.Atoi(string(y[1:]))
	switch {
	case operator == "==", operator == "!=":
		return truth((x == y) == (operator == "=="))
	case errA == nil && errB == nil && slices.Contains([]string{"<", "<=", ">", ">="}, operator):
		return truth(strings.Contains(operator, []string{"<", "=", ">"}[1+cmp.Compare(a, b)]))
	}
	return ""
}
