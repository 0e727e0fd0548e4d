package sqlschema

import (
	"slices"
	"strings"
)

// A value is what is known of an expression.
type value struct {
	kind     string // time, number, text, uuid, bool or other; "" is NULL
	constant bool   // each evaluation gives the same
}

// kindOf returns the kind of a type's values, or of a built-in function's result.
func kindOf(name string) string {
	for kind, names := range map[string]string{
		"time":   "timestamp timestamptz date now clock_timestamp statement_timestamp transaction_timestamp",
		"number": "int2 int4 int8 numeric float4 float8 nextval txid_current random",
		"text":   "text varchar bpchar",
		"uuid":   "uuid gen_random_uuid",
		"bool":   "bool",
	} {
		if slices.Contains(strings.Fields(names), name) {
			return kind
		}
	}
	return "other"
}

// valueOf describes an expression, which may read the columns of a table if there is one.
func valueOf(t *Table, expression node) value {
	switch kind, n := expression.unwrap(); kind {
	case "":
		return value{}
	case "A_Const":
		for key, kind := range map[string]string{"ival": "number", "fval": "number", "sval": "text", "boolval": "bool"} {
			if n[key] != nil {
				return value{kind, true}
			}
		}
		return value{}
	case "TypeCast":
		inner := valueOf(t, n.get("arg"))
		if to := kindOf(lastName(n.get("typeName"), "names")); inner.kind != "" && inner.kind != to {
			inner.kind = "other"
		}
		return inner
	case "FuncCall":
		return value{kind: kindOf(lastName(n, "funcname"))}
	case "SQLValueFunction":
		if strings.Contains(n.text("op"), "TIMESTAMP") {
			return value{kind: "time"}
		}
	case "ColumnRef":
		if t != nil && t.Column(lastName(n, "fields")) != nil {
			return value{kind: kindOf(t.Column(lastName(n, "fields")).typ)}
		}
	case "A_Expr":
		if left, right := valueOf(t, n.get("lexpr")), valueOf(t, n.get("rexpr")); lastName(n, "name") == "+" && left.kind == "number" && right.kind == "number" {
			return value{"number", left.constant && right.constant}
		}
	}
	return value{kind: "other"}
}

// fits reports whether a column is known to take a value that is not NULL.
func (v value) fits(c *Column) bool {
	return v.kind != "other" && (v.kind == kindOf(c.typ) || kindOf(c.typ) == "text")
}
