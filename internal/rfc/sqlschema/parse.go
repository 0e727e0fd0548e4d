package sqlschema

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/wasilibs/go-pgquery/parser"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// grammar is part of each cache key. Change it with the version of the parser.
const grammar = "go-pgquery 4301e51f8dbf"

// maxDepth bounds a syntax tree. A parser that overruns its stack may never return.
const (
	maxDepth = 250
	tooDeep  = "the statement is too deeply nested for the parser"
)

// A node is an object of the parser's JSON tree. Whatever is absent reads as zero.
type node map[string]any

func (n node) get(keys ...string) node {
	for _, key := range keys {
		n, _ = n[key].(map[string]any)
	}
	return n
}

func (n node) text(key string) string { s, _ := n[key].(string); return s }
func (n node) flag(key string) bool   { return n[key] == true }
func (n node) number(key string) int  { f, _ := n[key].(float64); return int(f) }

func (n node) list(key string) []node {
	items, _ := n[key].([]any)
	out := make([]node, len(items))
	for i, item := range items {
		out[i], _ = item.(map[string]any)
	}
	return out
}

// names returns a list of String nodes.
func (n node) names(key string) []string {
	var out []string
	for _, item := range n.list(key) {
		out = append(out, item.get("String").text("sval"))
	}
	return out
}

// unwrap returns the type and the content of a node such as {"CreateStmt": {…}}.
func (n node) unwrap() (string, node) {
	for kind := range n {
		return kind, n.get(kind)
	}
	return "", nil
}

// A parsed text is a tree or a syntax error.
type parsed struct {
	Tree   node
	Error  string
	Cursor int // of the error, in characters from 1
}

func parseSQL(cache *diskcache.Cache, text string) parsed {
	return parse(cache, "sql", text, parser.ParseToJSON)
}

// parseBlock parses a DO statement. Its tree has the list "functions".
func parseBlock(cache *diskcache.Cache, text string) parsed {
	return parse(cache, "plpgsql", text, func(text string) (string, error) {
		tree, err := parser.ParsePlPgSqlToJSON(text)
		return `{"functions":` + tree + `}`, err
	})
}

func parse(cache *diskcache.Cache, language, text string, run func(string) (string, error)) (out parsed) {
	if strings.TrimSpace(text) == "" {
		return out
	}
	for part := range sqltext.Split(text) {
		if part.Depth > maxDepth {
			return parsed{Error: tooDeep, Cursor: utf8.RuneCountInString(text[:part.Start]) + 1}
		}
	}
	key := diskcache.KeyOf([]byte(grammar), []byte(language), []byte(text))
	if stored, ok := cache.Get(key); ok && json.Unmarshal(stored, &out) == nil {
		return out
	}
	defer func() {
		if recover() != nil { // the library panics when the module runs out of stack or memory
			out = parsed{Error: "the statements are too large or too deeply nested for the parser"}
		}
	}()
	tree, err := run(text)
	if err == nil {
		err = json.Unmarshal([]byte(tree), &out.Tree)
	}
	if err != nil {
		out = parsed{Error: fmt.Sprintf("%.200s", strings.SplitN(err.Error(), "\n", 2)[0])}
		if syntax, ok := errors.AsType[*parser.Error](err); ok {
			out.Cursor = syntax.Cursorpos
		}
	}
	if stored, err := json.Marshal(out); err == nil {
		cache.Put(key, stored)
	}
	return out
}
