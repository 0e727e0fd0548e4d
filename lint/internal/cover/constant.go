package cover

import (
	"strconv"
	"strings"

	"github.com/evctl/evctl/lint/internal/wiring"
)

// This file folds constants: it computes the result of an operator whose operands are known,
// so that the interpreter takes only one arm of a branch such as if r.Method == "GET".

// A constant is the knowledge about a value that decides conditions such as r.Method == "POST" or
// key == "". A constant is a literal, or notNil, or noConstant.
type constant string

// literalPrefix starts a constant that is a literal: "=POST" is the string POST, and "=" is the empty string.
const literalPrefix = "="

const (
	noConstant constant = "" // nothing is known about the value
	notNil     constant = "not nil"
	constTrue  constant = literalPrefix + "true"
	constFalse constant = literalPrefix + "false"
	missingKey constant = literalPrefix // the empty string: the key of a request without the header
)

func literal(text string) constant { return constant(literalPrefix + text) }

func boolean(b bool) constant { return literal(strconv.FormatBool(b)) }

// text returns the text of a literal. The second result is false for any other constant.
func (c constant) text() (string, bool) { return strings.CutPrefix(string(c), literalPrefix) }

// constant returns the constant on which all alternatives of a value agree.
func (v *value) constant() constant {
	if v == nil {
		return noConstant
	}
	if len(v.alternatives) == 0 {
		return v.known
	}
	first := v.alternatives[0].constant()
	for _, other := range v.alternatives[1:] {
		if other.constant() != first {
			return noConstant
		}
	}
	return first
}

// ifFolding returns c if the run folds constants at this point, and noConstant if not.
// The setup folds no constants, because configuration may replace the values of the setup.
// The pairing mode and a lenient probe ask what may happen on any path, so they take both arms of each branch.
func (in *interpreter) ifFolding(c constant) constant {
	inLenientProbe := in.lenient && in.probe != nil
	if !in.inRequest() || in.pairing || inLenientProbe {
		return noConstant
	}
	return c
}

// evalOperator evaluates an operator, and folds constant operands.
func (in *interpreter) evalOperator(f *frame, n *wiring.Node) *value {
	if n.Name == "&&" || n.Name == "||" {
		return in.evalShortCircuit(f, n)
	}
	operands := in.evalAll(f, n.Kids)
	x := operands[0].constant()
	result := unknown()
	switch n.Name {
	case "!":
		result.known = compare("==", x, constFalse)
	case wiring.NotNil: // err != nil, or r.Header["Idempotency-Key"] != nil
		switch x {
		case notNil:
			result.known = constTrue
		case missingKey: // the values of an absent header are nil
			result.known = constFalse
		}
	case wiring.Length:
		if text, ok := x.text(); ok {
			result.known = literal(strconv.Itoa(len(text)))
		}
	default:
		result.known = compare(n.Name, x, operands[1].constant())
	}
	return result
}

// evalShortCircuit evaluates && or ||, whose right operand runs on some paths only.
func (in *interpreter) evalShortCircuit(f *frame, n *wiring.Node) *value {
	decisive := boolean(n.Name == "||") // an operand with this value is the result
	leftExpr, rightExpr := n.Operands()
	left := in.eval(f, leftExpr)
	if left.constant() == decisive {
		return left
	}
	if left.constant() != noConstant { // as in true && x, where x is the result
		return in.eval(f, rightExpr)
	}
	var right *value // the left operand is unknown, so the right one may or may not run
	in.maybe(func() { right = in.eval(f, rightExpr) })
	if right.constant() == decisive { // x && false is false for any x
		return right
	}
	return unknown()
}

// compare folds a comparison of two literals. Only integers have an order.
func compare(operator string, x, y constant) constant {
	left, leftOK := x.text()
	right, rightOK := y.text()
	switch {
	case !leftOK || !rightOK:
		return noConstant
	case operator == "==":
		return boolean(left == right)
	case operator == "!=":
		return boolean(left != right)
	}
	a, errA := strconv.Atoi(left)
	b, errB := strconv.Atoi(right)
	if errA != nil || errB != nil {
		return noConstant
	}
	switch operator {
	case "<":
		return boolean(a < b)
	case "<=":
		return boolean(a <= b)
	case ">":
		return boolean(a > b)
	case ">=":
		return boolean(a >= b)
	}
	return noConstant
}
