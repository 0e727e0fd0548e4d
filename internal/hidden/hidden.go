// Package hidden lets a released struct carry a value for other packages of this module
// without exporting a field. The struct embeds a [Field] under an unexported alias.
package hidden

// A Field holds a value that only [Of] reaches.
type Field[T any] struct{ value T }

func (f *Field[T]) pointer() *T { return &f.value }

func (f *Field[T]) untyped() any { return &f.value }

// Any is [Of] for a caller that does not know the type. It returns nil if v carries no value.
func Any(v any) any {
	if holder, ok := v.(interface{ untyped() any }); ok {
		return holder.untyped()
	}
	return nil
}

// A Holder is a pointer to a struct that embeds a Field.
type Holder[T any] interface{ pointer() *T }

// Of returns the value that a struct carries.
func Of[T any](holder Holder[T]) *T { return holder.pointer() }
