package sqlschema

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
)

// A Bound is a CHECK constraint on the length of a column.
type Bound struct {
	Name, Column string
	Max          int
	Position     evctl.Position
}

// addBounds records the terms of a CHECK that have the form length(column) <= constant.
func (a *applier) addBounds(t *Table, name string, expression node) {
	if all := expression.get("BoolExpr"); all.text("boolop") == "AND_EXPR" {
		for _, term := range all.list("args") {
			a.addBounds(t, name, term)
		}
	}
	comparison := expression.get("A_Expr")
	operator, call, limit := lastName(comparison, "name"), comparison.get("lexpr", "FuncCall"), constant(comparison.get("rexpr"))
	if operator == "<" {
		limit--
	}
	lengths := []string{"octet_length", "length", "char_length", "pg_column_size"}
	if operator != "<" && operator != "<=" || limit <= 0 || !slices.Contains(lengths, lastName(call, "funcname")) || len(call.list("args")) != 1 {
		return
	}
	argument := call.list("args")[0]
	for argument.get("TypeCast") != nil {
		argument = argument.get("TypeCast", "arg")
	}
	if column := lastName(argument.get("ColumnRef"), "fields"); column != "" {
		t.Bounds = append(t.Bounds, &Bound{cmp.Or(name, defaultName(t.Name, column, "check")), column, limit, a.at})
	}
}

// constant returns the value of an integer or of a product of integers, and otherwise 0.
func constant(n node) int {
	if product := n.get("A_Expr"); lastName(product, "name") == "*" {
		return int(min(int64(constant(product.get("lexpr")))*int64(constant(product.get("rexpr"))), 1<<31-1))
	}
	return n.get("A_Const", "ival").number("ival")
}

// lastName returns a name without its qualifiers.
func lastName(n node, key string) string {
	if names := n.names(key); len(names) > 0 {
		return names[len(names)-1]
	}
	return ""
}
