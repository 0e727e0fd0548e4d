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
	if m.method == "" || m.pairs || m.lenient && m.probe != nil {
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

// branch runs the arms that the condition allows.
func (m *machine) branch(f *frame, n *wiring.Node) {
	if i := slices.Index([]constant{isTrue, isFalse}, m.eval(f, &n.Kids[0]).constant()); i >= 0 {
		m.eval(f, &n.Kids[1+i])
	} else {
		m.oneOf(2, func(i int) { m.eval(f, &n.Kids[1+i]) })
	}
}

// operate evaluates an operator.
func (m *machine) operate(f *frame, n *wiring.Node) *object {
	if n.Name == "&&" || n.Name == "||" {
		return m.connect(f, n)
	}
	values := m.evalAll(f, n.Kids)
	v, x := &object{}, values[0].constant()
	switch n.Name {
	case "!":
		v.known = compare("==", x, isFalse)
	case wiring.NotNil:
		if x == notNil || x == noKey { // the values of an absent header are nil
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
	short := truth(n.Name == "||") // the outcome that one operand settles
	x := m.eval(f, &n.Kids[0])
	if x.constant() == short {
		return x
	} else if x.constant() != "" {
		return m.eval(f, &n.Kids[1])
	}
	var y *object
	if m.perhaps(func() { y = m.eval(f, &n.Kids[1]) }); y.constant() == short {
		return y
	}
	return &object{}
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
