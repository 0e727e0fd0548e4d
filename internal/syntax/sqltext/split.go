package sqltext

import (
	"iter"
	"strings"
)

// A Part is one statement of a PostgreSQL script, or one command of psql.
type Part struct {
	Start, End int    // offsets, with the semicolon and the rows of COPY … FROM stdin
	Verb       string // the first word in lower case; that of a psql command starts with a backslash
	// Data means that the statement is complete, and only reads or writes rows.
	Data bool
	// Depth is an upper estimate of the depth of the statement's syntax tree.
	Depth int
}

// Split returns the parts of a script, in time linear in its size.
func Split(text string) iter.Seq[Part] {
	return func(yield func(Part) bool) {
		for at := skipBlank(text, 0); at < len(text); at = skipBlank(text, at) {
			p, hasRows := next(text, at)
			if hasRows {
				if n := rows(text[p.End:]); n > 0 {
					p.End += n
				} else {
					p.End, p.Data = len(text), false
				}
			}
			if at = p.End; !yield(p) {
				return
			}
		}
	}
}

// rows returns the length of the rows of COPY with the line that ends them, or 0 if none does.
func rows(text string) int {
	n := 0
	for line := range strings.Lines(text) {
		if end := strings.TrimSuffix(line, "\n"); end == `\.` || end == "\\.\r" {
			return n + len(end)
		}
		n += len(line)
	}
	return 0
}

// next reads the part at an offset, and reports whether rows follow it.
func next(text string, start int) (p Part, hasRows bool) {
	p = Part{Start: start, End: len(text)}
	if rest := text[start:]; rest[0] == '\\' {
		line := strings.ToLower(rest[:upTo(rest, "\n")])
		p.End, p.Verb = start+upTo(rest, "\n"), line[:1+name(line[1:])]
		return p, p.Verb == `\copy` && strings.Contains(line, "stdin")
	}
	p.Verb = strings.ToLower(text[start : start+name(text[start:])])
	switch p.Verb {
	case "insert", "update", "delete", "merge", "copy", "select", "with", "values":
		p.Data = true
	}
	var tree nesting
	for at := start; at < len(text); at = skipBlank(text, at) {
		rest := text[at:]
		if rest[0] == '\\' || rest[0] == ';' && len(tree.outer) == 0 {
			p.End = at + strings.Count(rest[:1], ";")
			break
		}
		n := token(rest)
		at += n
		word := strings.ToLower(rest[:min(n, len("intersect")+1)])
		switch tree.add(word); {
		case word == "create", word == "alter", word == "drop": // a semicolon is missing
			p.Data = false
		case word == "stdin":
			hasRows = p.Verb == "copy"
		case at == len(text) && strings.ContainsAny(word, `'"$/`): // a quote or comment may be open
			p.Data = false
		}
	}
	p.Data = p.Data && len(tree.outer) == 0
	p.Depth = tree.close()
	return p, hasRows
}

// token returns the length of the name, string or mark at the start of a text.
func token(text string) int {
	switch c := text[0]; {
	case c == '\'' || c == '"':
		return quoted(text, c, false)
	case c == '$':
		return dollar(text)
	case (c == 'e' || c == 'E') && strings.HasPrefix(text[1:], "'"):
		return 1 + quoted(text[1:], '\'', true)
	case strings.HasPrefix(text, "/*"): // it is not closed
		return len(text)
	case strings.HasPrefix(text, "||"), strings.HasPrefix(text, "::"):
		return 2
	}
	return max(name(text), 1)
}

// skipBlank returns the first offset from at on that is in no space or comment. Comments nest,
// and one that is not closed is not skipped.
func skipBlank(text string, at int) int {
	for at < len(text) {
		switch rest := text[at:]; {
		case rest[0] <= ' ':
			at++
		case strings.HasPrefix(rest, "--"):
			if end := strings.IndexAny(rest, "\r\n"); end >= 0 {
				at += end
			} else {
				return len(text)
			}
		case strings.HasPrefix(rest, "/*") && comment(rest) > 0:
			at += comment(rest)
		default:
			return at
		}
	}
	return at
}

// comment returns the length of the block comment at the start of a text, or 0 if it is open.
func comment(text string) int {
	for i, open := 0, 0; i+1 < len(text); i++ {
		switch text[i : i+2] {
		case "/*":
			open, i = open+1, i+1
		case "*/":
			if open, i = open-1, i+1; open == 0 {
				return i + 1
			}
		}
	}
	return 0
}

// A nesting estimates the depth of a syntax tree from its tokens.
type nesting struct {
	level
	outer []level // the open brackets
}

// A level is what stands in one pair of brackets.
type level struct {
	joins     int // they nest across commas
	operators int // of the current item of the list
	inner     int // the deepest brackets of the current item
	deepest   int // of the earlier items
}

func (l level) depth() int { return l.joins + max(l.deepest, l.operators+l.inner) + 1 }

func (n *nesting) add(word string) {
	switch word {
	case "(", "[":
		n.outer, n.level = append(n.outer, n.level), level{}
	case ")", "]":
		if last := len(n.outer) - 1; last >= 0 {
			depth := n.depth() + 2 // a subquery has several nodes
			n.level, n.outer = n.outer[last], n.outer[:last]
			n.inner = max(n.inner, depth)
		}
	case ",", "and", "or", "when": // lists are flat
		n.deepest, n.operators, n.inner = max(n.deepest, n.operators+n.inner), 0, 0
	case "union", "intersect", "except", "join", "case":
		n.joins++
	case "not", "is", "isnull", "notnull", "in", "at", "collate", "operator", "::", "||":
		n.operators++
	default:
		if len(word) == 1 && strings.Contains("+-*/<>=~!@#%^&|`?", word) {
			n.operators++
		}
	}
}

// close returns the depth.
func (n *nesting) close() int {
	for len(n.outer) > 0 {
		n.add(")")
	}
	return n.depth()
}
