package link

import "reflect"

// Shared returns the result of build for a program, and calls build only once for each type of result.
// It lets rules share an index. It is not safe for concurrent use.
func Shared[T any](p *Program, build func(*Program) T) T {
	key := reflect.TypeFor[T]()
	if p.shared == nil {
		p.shared = map[reflect.Type]any{}
	}
	if _, ok := p.shared[key]; !ok {
		p.shared[key] = build(p)
	}
	return p.shared[key].(T)
}
