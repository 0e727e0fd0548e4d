package load

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"testing"

	"github.com/evctl/evctl/internal/files/diskcache"
)

func TestStoredTypesKeepEveryDeclaration(t *testing.T) {
	const source = `package p
type Number interface{ ~int | ~float64 }
type List[T any] struct{ next *List[T] }
func (l *List[T]) Next() *List[T] { return l.next }
type Set[K comparable] = map[K]bool
type Name = string
type hidden struct{ Name }
type XSum[T any] []T
const Big, small = 1 << 70, Name("a")
var Default, other = hidden{}, Set[int]{}
func Sum[S ~[]T, T Number](S, ...T) (sum T) { return }
func send[T any](List[T]) {}`
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "p.go", source, 0)
	if err != nil {
		t.Fatal(err)
	}
	want, err := new(types.Config).Check("p", set, []*ast.File{file}, nil)
	if err != nil {
		t.Fatal(err)
	}
	got := types.NewPackage("p", "p")
	k := &checker{config: Config{Store: diskcache.Open(t.TempDir(), 1<<20)}, packages: map[string]*types.Package{"p": got}}
	u := &unit{listed: &listed{ImportPath: "p"}, types: want, storable: true}
	k.store(u)
	u.types = got
	k.findStored(u)
	if err := k.restore(u); err != nil {
		t.Fatal(err)
	}
	for _, name := range want.Scope().Names() {
		if a, b := got.Scope().Lookup(name), want.Scope().Lookup(name); a == nil || a.String() != b.String() {
			t.Errorf("got %v, want %v", a, b)
		}
	}
}
