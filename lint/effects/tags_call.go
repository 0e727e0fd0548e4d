package effects

import (
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/lint/internal/tag"
)

// ofCall returns the tags of a call's results.
func (t *tagger) ofCall(call *ast.CallExpr) tag.Set {
	if t.info().Types[call.Fun].IsType() && len(call.Args) == 1 {
		return t.of(call.Args[0])
	}
	var recv tag.Set
	pos, subjects := call.Pos(), call.Args
	callee := t.callee(call)
	selector, isSelector := uninstantiated(call.Fun).(*ast.SelectorExpr)
	if isSelector {
		recv = t.of(selector.X)
		if _, ok := callee.(*types.Func); ok {
			pos = selector.Sel.Pos()
		}
	} else {
		t.of(call.Fun)
	}
	args := make([]tag.Set, len(call.Args))
	for i, arg := range call.Args {
		args[i] = t.of(arg)
	}
	place := t.placeOf(pos)
	hasSite := t.note(place, recv, args)

	// A context passes its tags only to contexts, and other values only to other values.
	result := t.info().TypeOf(call)
	if tuple, ok := result.(*types.Tuple); ok && tuple.Len() > 0 {
		result = tuple.At(0).Type()
	}
	var tags tag.Set
	for i, arg := range call.Args {
		if isTypeNamed(t.info().TypeOf(arg), "context", "Context") == isTypeNamed(result, "context", "Context") {
			tags = tags.With(args[i]...)
		}
	}
	if callee == nil {
		return tags.With(tag.Computed)
	}
	if pkgPath(callee) == "time" {
		return timeTags(callee.Name(), recv, args)
	}
	if isSelector && !slices.ContainsFunc(subjects, t.isData) {
		subjects, tags = []ast.Expr{selector.X}, tags.With(recv...)
	}
	tags = tags.With(tag.Computed).With(recv.Only(tag.Attempts)...)
	if hasSite && t.Own(pkgPath(callee)) {
		tags = tags.With(tag.Call + place)
		if result != nil && isError(result) {
			t.markData(subjects, tag.Call+place)
		}
	}
	if validates(callee) && t.markData(subjects, tag.Validated) {
		tags, t.summary = tags.With(tag.Validated), t.summary.With(tag.Validated)
	}
	return tags.With(t.byName(callee, call, args)...)
}

// byName returns the tags that well-known functions give their results.
func (t *tagger) byName(callee types.Object, call *ast.CallExpr, args []tag.Set) tag.Set {
	pkg, name := pkgPath(callee), callee.Name()
	switch {
	case pkg == "context" && (name == "Background" || name == "TODO"):
		return tag.Set{tag.Background}
	case pkg == "net/http" && (name == "WithContext" || name == "Clone"):
		t.summary = t.summary.With(tag.Rebinds)
	case pkg == "hash/crc32", pkg == "hash/adler32", name == "Sum32":
		return tag.Set{tag.Hash32}
	case pkg == "sort", strings.HasPrefix(name, "Sort"):
		t.compare(call.Args[:min(1, len(call.Args))]...)
		return tag.Set{tag.Sorted}
	case pkg == "" && (name == "min" || name == "max"):
		return tag.Set{tag.Sorted}
	case name == "Compare", name == "Less", name == "Cmp":
		operands := call.Args
		if s, ok := call.Fun.(*ast.SelectorExpr); ok && len(operands) == 1 {
			operands = []ast.Expr{s.X, operands[0]}
		}
		t.compare(operands...)
	case name == "Attempts", name == "WithMaxTries", name == "WithMaxAttempts":
		return attemptsOption(args, 0)
	case name == "WithMaxRetries":
		return attemptsOption(args, 1)
	}
	return nil
}

func attemptsOption(args []tag.Set, first int) tag.Set {
	for _, arg := range args {
		if n, ok := integerTag(arg); ok && n >= 0 {
			return tag.Set{tag.Attempts + strconv.Itoa(n+first)}
		}
	}
	return nil
}

func integerTag(tags tag.Set) (int, bool) {
	if len(tags) != 1 {
		return 0, false
	}
	text, ok := strings.CutPrefix(tags[0], tag.Constant)
	n, err := strconv.Atoi(text)
	return n, ok && err == nil
}

// timeTags follows a duration through package time: time.Now().Add(-d).UTC() and d.Seconds() both stand for d.
func timeTags(name string, recv tag.Set, args []tag.Set) tag.Set {
	shifted := len(recv.Only(tag.Duration, tag.Computed)) > 0
	switch {
	case len(args) == 0, name == "Format", name == "In":
		return recv
	case name == "Add" && !shifted:
		return args[0]
	case name == "AddDate" && !shifted && len(args) == 3:
		years, y := integerTag(args[0])
		months, m := integerTag(args[1])
		days, d := integerTag(args[2])
		if y && m && d {
			age := time.Duration(365*years+30*months+days) * 24 * time.Hour
			return tag.Set{tag.Duration + strconv.FormatInt(int64(age.Abs()), 10)}
		}
	}
	return tag.Set{tag.Computed}
}

// validates reports whether a function or its receiver is named like a validator.
func validates(callee types.Object) bool {
	name := callee.Name()
	if f, ok := callee.(*types.Func); ok {
		if n := named(recvType(f.Signature())); n != nil {
			name += " " + n.Obj().Name()
		}
	}
	name = strings.NewReplacer("invalidat", "", "validated", "").Replace(strings.ToLower(name)) // a ValidatedOrder is a value
	return strings.Contains(name, "validat") && !strings.HasPrefix(name, "new")
}

// markData tags the expressions that can be an event, and reports whether there is one.
func (t *tagger) markData(list []ast.Expr, name string) (found bool) {
	for _, e := range list {
		if !t.isData(e) {
			continue
		}
		found = true
		if s, ok := operand(e).(*ast.SelectorExpr); ok && strings.EqualFold(s.Sel.Name, "payload") {
			e = s.X
		}
		t.mark(e, name)
	}
	return found
}

func (t *tagger) isData(e ast.Expr) bool {
	typ := t.info().TypeOf(e)
	if typ == nil {
		return false
	}
	_, basic := typ.Underlying().(*types.Basic)
	return !basic && !isTypeNamed(typ, "context", "Context") && !t.isTx(typ)
}

func isTypeNamed(t types.Type, pkg, name string) bool {
	n := named(t)
	return n != nil && n.Obj().Name() == name && pkgPath(n.Obj()) == pkg
}
