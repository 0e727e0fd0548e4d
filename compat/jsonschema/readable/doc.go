// Package readable is internal to evctl: it turns a minimal witness into an event that
// people recognise. The event shows the examples, defaults and formats that the schema
// declares.
//
// Call [NewEditor], and [Editor.Improve] with an event and what it proves; the
// event it returns proves the same, by the engine's own evaluation, and breaks no
// statement of the reader that the first did not. The value in question stays as
// it is where the finding speaks of it. [Pointer] finds that value. The package
// adds no member and no item, and searches nothing.
package readable
