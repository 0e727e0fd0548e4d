// Package output implements --format FORMAT[=FILE] for every command.
//
// A [Table] lists the formats of one type of result, [Parse] turns flag values
// into targets, and [Write] writes the targets. [JSON] and [JUnit] are the
// encoders that formats share. The package knows no result type; package
// internal/app/formats connects results to it.
package output

import (
	"encoding/json"
	"io"
	"strings"

	"github.com/evctl/evctl/internal/output/escape"
)

// A Table lists formats in the order that help and completion show them. W is
// the type of the function that writes a format.
type Table[W any] []struct {
	Name  string
	Write W
}

// Names returns the names of all formats.
func (t Table[W]) Names() []string {
	var names []string
	for _, format := range t {
		names = append(names, format.Name)
	}
	return names
}

// Lookup returns the writer of the named format.
func (t Table[W]) Lookup(name string) (write W, ok bool) {
	for _, format := range t {
		if format.Name == name {
			return format.Write, true
		}
	}
	return write, false
}

// JSON writes value as one indented document, without HTML escapes and safe to print.
func JSON(w io.Writer, value any) error {
	var encoded strings.Builder
	enc := json.NewEncoder(&encoded)
	enc.SetEscapeHTML(false)
	enc.SetIndent("", "  ")
	if err := enc.Encode(value); err != nil {
		return err
	}
	_, err := io.WriteString(w, escape.JSON(encoded.String()))
	return err
}
