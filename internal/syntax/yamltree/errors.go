package yamltree

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl"
)

// An Error is a text that is not the expected YAML, or is over a limit.
type Error struct {
	Position evctl.Position
	Message  string
	// Problem is the parser's own text for a syntax error: it has no error codes.
	Problem string
}

func (e *Error) Error() string { return e.Position.String() + ": " + e.Message }

func (t *Tree) errorAt(node *yaml.Node, format string, args ...any) error {
	return &Error{Position: t.Position(node), Message: fmt.Sprintf(format, args...)}
}

// errorAfter returns an error at the end of a prefix of the file.
func (t *Tree) errorAfter(prefix []byte, message string) error {
	line, column := bytes.Count(prefix, []byte("\n"))+1, len(prefix)-bytes.LastIndexByte(prefix, '\n')
	return &Error{Position: evctl.Position{File: t.file, Line: line, Column: column}, Message: message}
}

// syntaxError gives an error of the parser its position, and says what to do
// about the common ones.
func (t *Tree) syntaxError(err error) error {
	load, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return t.errorAt(nil, "%v", err)
	}
	at, message := &yaml.Node{Line: load.Mark.Line, Column: load.Mark.Column}, load.Message
	opening := &yaml.Node{Line: load.ContextMark.Line, Column: load.ContextMark.Column}
	switch message {
	case "found character that cannot start any token":
		message = "a value that starts with this character must be in quotes"
		if bytes.HasPrefix(t.rest(t.Position(at)), []byte("\t")) {
			message = "found a tab: indent with spaces"
		}
	case "mapping values are not allowed in this context":
		message = `unexpected ":": check the indentation, or put the value in quotes`
	case "block sequence entries are not allowed in this context":
		message = `unexpected "-": start the list on a new line, or put the value in quotes`
	case "did not find expected key", "did not find expected '-' indicator":
		message = "unexpected text: check the indentation and the quotes"
	case "did not find expected node content":
		message = "a value is missing, or a bracket is not closed"
	case "did not find expected ',' or ']'":
		at, message = opening, fmt.Sprintf(`this list is not closed: want "," or "]" on line %d`, t.Position(at).Line)
	case "did not find expected ',' or '}'":
		at, message = opening, fmt.Sprintf(`this mapping is not closed: want "," or "}" on line %d`, t.Position(at).Line)
	case "could not find expected ':'":
		at, message = opening, `want ":" after this key`
	case "found unexpected end of stream":
		at, message = opening, "the closing quote is missing"
	}
	if name, ok := strings.CutPrefix(message, "unknown anchor '"); ok {
		message = fmt.Sprintf("alias of an anchor %q that is not defined above", strings.TrimSuffix(name, "' referenced"))
	}
	return &Error{Position: t.Position(at), Message: message, Problem: load.Message}
}
