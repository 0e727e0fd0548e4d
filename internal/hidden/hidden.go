// Package hidden lets a released struct carry the models of internal parsers to other packages
// of this module without making them API. The struct embeds a [Field] under an unexported
// alias. Plain data belongs in an exported field.
package hidden

// A Field holds a value that only [Of] reaches.
type Field[T any] struct{ value T }

func (f *Field[T]) pointer() *T { return &f.value }

// A Holder is a pointer to a struct that embeds a Field.
type Holder[T any] interface{ pointer() *T }

// Of returns the value that a struct carries.
func Of[T any](holder Holder[T]) *T { return holder.pointer() }
