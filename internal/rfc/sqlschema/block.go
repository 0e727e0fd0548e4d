package sqlschema

import (
	"maps"
	"regexp"
	"slices"
	"strings"
)

// block applies a DO statement. Its statements count where they always run, or run under
// a test for the existence of what they change. Others leave their tables unknown.
func (a *applier) block(text string) {
	if !changesSchema(text) && !mentions(strings.ToLower(text), "execute") {
		return
	}
	p := parseBlock(a.cache, text)
	if p.Error != "" {
		a.unknown(text, false, "the DO block cannot be parsed: "+p.Error)
	}
	b := blockWalker{applier: a, text: text}
	for _, f := range p.Tree.list("functions") {
		b.walk(f.get("PLpgSQL_function", "action"), true)
	}
}

func changesSchema(text string) bool {
	return regexp.MustCompile(`(?i)\b(create|alter|drop)\s+(unique\s+|unlogged\s+)?(table|index|publication|schema|rule|owned)\b|` +
		`\breplace\s+rule\b|\btrigger\s+\S+\s+before\s+(\w+\s+or\s+)*insert\b`).MatchString(text)
}

// buildsName reports whether a text computes the name of what it alters or drops, which may then be
// anything. Changes of owners and of row security do not count.
func buildsName(text string) bool {
	text = regexp.MustCompile(`(?i)alter\s+table\s[^;,]*?\b(owner\s+to|row\s+level\s+security)\b`).ReplaceAllString(text, "")
	return regexp.MustCompile(`(?i)(\b(alter|drop)\s+(table|index|publication|schema)(\s+(if\s+exists|only|concurrently))*|\b(rule|trigger)\s[^;]*?\binsert\b[^;]*?\b(to|on))` +
		`\s*("?(\w+|%[\d$]*[is])"?\.)?"?('|\$\w*\$|%[\d$]*[is]"?([^."]|$))`).MatchString(text)
}

// dynamic records statements that are not run here. Making and removing partitions is
// routine and leaves the parent as it is.
func (a *applier) dynamic(text, why string) {
	routine := regexp.MustCompile(`(?i)create\s+table[^;]*?partition\s+of|alter\s+table[^;]*?(at|de)tach\s+partition|drop\s+table`)
	if regexp.MustCompile(`(?i)partition|pg_inherits`).MatchString(text) && !changesSchema(routine.ReplaceAllString(text, "")) {
		return
	}
	a.unknown(text, buildsName(text), why)
}

type blockWalker struct {
	*applier
	text     string
	returned bool // a RETURN may have ended the block
}

func (b *blockWalker) walk(statement node, certain bool) {
	defer func(handled bool) { b.handled = handled }(b.handled)
	switch kind, n := statement.unwrap(); kind {
	case "PLpgSQL_stmt_block":
		b.handled = b.handled || n["exceptions"] != nil
		for _, inner := range n.list("body") {
			b.walk(inner, certain)
		}
		b.uncertain(n["exceptions"])
	case "PLpgSQL_stmt_if":
		guard := certain && n["else_body"] == nil && n["elsif_list"] == nil && isGuard(n)
		before := b.duplicates
		b.handled = b.handled || guard
		for i, inner := range n.list("then_body") {
			if b.walk(inner, guard); i == 0 && b.duplicates > before {
				break // what the guard asks for exists, so its body does not run
			}
		}
		b.uncertain([]any{n["elsif_list"], n["else_body"]})
	case "PLpgSQL_stmt_execsql":
		b.run(query(n, "sqlstmt"), certain)
	case "PLpgSQL_stmt_dynexecute":
		text := query(n, "query")
		if len(text) > 2 && text[0] == '\'' && text[len(text)-1] == '\'' && !strings.Contains(strings.ReplaceAll(text[1:len(text)-1], "''", ""), "'") {
			b.run(strings.ReplaceAll(text[1:len(text)-1], "''", "'"), certain)
		} else if changesSchema(b.text) {
			b.dynamic(b.text, "a DO block builds a statement at run time")
		} else if !regexp.MustCompile(`(?i)^(format\s*\(\s*)?(e?'|\$\w*\$)\s*\w+\s+[\w*]|^[^']*'\s*(grant|revoke|select|analyze|truncate)\b`).MatchString(text) {
			b.unknown("", true, "a DO block runs a statement that it does not spell out")
		}
	case "PLpgSQL_stmt_rollback":
		b.unknown(b.text, false, "a rollback may undo a change of it")
	case "PLpgSQL_stmt_return":
		b.returned = true
	default:
		b.uncertain(map[string]any(n))
	}
}

// uncertain walks the statements anywhere in a part of the tree that may not run.
func (b *blockWalker) uncertain(value any) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			b.uncertain(item)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(value)) {
			if strings.HasPrefix(key, "PLpgSQL_stmt_") {
				b.walk(value, false)
			} else {
				b.uncertain(value[key])
			}
		}
	}
}

func (b *blockWalker) run(text string, certain bool) {
	if !changesSchema(text) && !strings.Contains(strings.ToLower(text), "search_path") {
		return
	}
	p := parseSQL(b.cache, text)
	if !certain || b.returned || p.Error != "" {
		b.dynamic(text, "a DO block changes it under a condition")
		return
	}
	for _, raw := range p.Tree.list("stmts") {
		start, end := span(text, raw)
		b.statement(raw.get("stmt"), text[start:end])
	}
}

func query(n node, key string) string { return n.get(key, "PLpgSQL_expr").text("query") }

// isGuard reports whether an IF only asks the catalogue for names that its first statement has.
func isGuard(n node) bool {
	condition := strings.ToLower(query(n, "cond"))
	body := n.list("then_body")
	if len(body) == 0 || !regexp.MustCompile(`(?s)^(not\s+)?exists\s*\(.*\b(pg_|information_schema).*\)$|^to_regclass\([^)]*\)\s+is\s+(not\s+)?null$`).MatchString(condition) {
		return false
	}
	first := strings.ToLower(query(body[0].get("PLpgSQL_stmt_execsql"), "sqlstmt") + query(body[0].get("PLpgSQL_stmt_dynexecute"), "query"))
	if absent := strings.HasPrefix(condition, "not") || strings.HasSuffix(condition, "is null"); absent == (mentions(first, "drop") || mentions(first, "rename")) {
		return false
	}
	names := regexp.MustCompile(`'(?:\w+\.)?([^']*)'`).FindAllStringSubmatch(condition, -1)
	return len(names) > 0 && !slices.ContainsFunc(names, func(m []string) bool { return m[1] != "public" && !mentions(first, m[1]) })
}
