package protobuf

import (
	"fmt"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// SpellField prints what a field says, without its name and the type that it refers to.
// Digests of the text are stored, so it must never change.
func SpellField(d protoreflect.FieldDescriptor) string {
	w := &strings.Builder{}
	fmt.Fprintf(w, " %d %d %d %q %t %t %t %q", d.Number(), d.Kind(), d.Cardinality(), d.JSONName(), d.HasPresence(), d.IsPacked(),
		VerifiesUTF8(d), CodeOf(d).String())
	if oneof := d.ContainingOneof(); oneof != nil {
		fmt.Fprintf(w, " oneof %s", oneof.Name())
	}
	if d.HasDefault() {
		fmt.Fprintf(w, " default %q", fmt.Sprint(d.Default().Interface()))
	}
	return w.String()
}
