package search

import (
	"context"
	"strconv"
	"testing"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

func TestFindNamesACore(t *testing.T) {
	table := logic.NewTable()
	long := table.Make(logic.Node{Kind: logic.MinLength, N: 5}, nil)
	short := table.Make(logic.Node{Kind: logic.MaxLength, N: 3}, nil)
	text := table.Type(logic.String)
	noise := table.Make(logic.Node{Kind: logic.Matches, Pattern: table.Pattern("a")}, nil)
	a := New(context.Background(), table, DefaultSteps).Find(noise, long, short, text)
	if a.Status != Empty {
		t.Fatalf("got %v, want no string of 5 and of 3", a)
	}
	for _, l := range a.Core {
		if l == noise {
			t.Errorf("the core %v blames the pattern %d", a.Core, noise)
		}
	}
}

// A core is remembered for every state that contains it, so what a short cut
// leans on must be in it.
func TestCoresOfShortCuts(t *testing.T) {
	table := logic.NewTable()
	object, text := table.Type(logic.Object), table.Type(logic.String)
	none := func(complement bool, names ...string) logic.Lit {
		return table.Every(table.Region(complement, names, nil), logic.False)
	}
	short := table.And(text, table.Make(logic.Node{Kind: logic.MaxLength, N: 3}, nil))
	var fields, branches, gained []logic.Lit
	for i := range 9 {
		name := table.Name(strconv.Itoa(i))
		fields = append(fields, table.Every(name, text))
		branches = append(branches, table.And(table.Requires(name), fields[i]))
		gained = append(gained, table.And(branches[i], table.Every(table.Name("n"), text)))
	}
	for name, query := range map[string][]logic.Lit{
		"records":       {table.And(fields...), table.And(fields[1:]...).Not()},
		"names outside": {object, none(true, "a"), table.Or(none(false, "b", "c").Not(), none(false, "d", "e").Not())},
		"names inside":  {none(true, "a", "b"), none(true, "b").Not(), table.Or(none(false, "a", "c"), none(false, "a", "d"))},
		"like branches": {object, table.Every(table.Name("n"), short), table.OneOf(branches...), table.OneOf(gained...).Not()},
	} {
		a := New(t.Context(), table, DefaultSteps).Find(query...)
		if again := New(t.Context(), table, DefaultSteps).Find(a.Core...); a.Status != Empty || again.Status != Empty {
			t.Errorf("%s: got %+v, and of that core %+v", name, a, again)
		}
	}
}

func TestFindPrefersSmallValues(t *testing.T) {
	table := logic.NewTable()
	req := table.Make(logic.Node{Kind: logic.Required, Text: "id"}, nil)
	id := table.Make(logic.Node{Kind: logic.Every, Region: table.Name("id")}, []logic.Lit{table.Type(logic.String)})
	a := New(context.Background(), table, DefaultSteps).Find(req, id, table.Type(logic.Object))
	if a.Status != Found || a.Value.Key() != `{"id":""}` {
		t.Errorf("got %+v", a)
	}
}

func TestFindStops(t *testing.T) {
	table := logic.NewTable()
	var parts []logic.Lit
	for i := range 12 { // each member is one of two values, all together one of few
		name := table.Name(string(rune('a' + i)))
		odd := value.Array([]*value.Value{value.Bool(i%2 == 0)})
		parts = append(parts, table.Make(logic.Node{Kind: logic.Every, Region: name}, []logic.Lit{table.Enum([]*value.Value{odd})}))
	}
	hard := table.OneOf(parts...)
	if a := New(context.Background(), table, 5).Find(hard, table.Type(logic.Object)); a.Status != Unknown || a.Doubt.Kind != Budget {
		t.Errorf("with 5 steps: got %+v, want a budget that is used up", a)
	}
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	s := New(ctx, table, 1<<8)
	if a := s.Find(hard, table.Type(logic.Object)); a.Status != Unknown || a.Doubt.Kind != Cancelled {
		t.Errorf("cancelled: got %+v", a)
	}
}

// fading is a context that ends once it has been asked so often.
type fading struct {
	context.Context
	left int
}

func (c *fading) Err() error {
	if c.left--; c.left < 0 {
		return context.DeadlineExceeded
	}
	return nil
}

// A branch may be refuted just as the search ends: the others are still untried.
func TestAnEndedSearchProvesNothing(t *testing.T) {
	table := logic.NewTable()
	like := func(source string) logic.Lit {
		return table.Make(logic.Node{Kind: logic.Matches, Pattern: table.Pattern(source)}, nil)
	}
	query := []logic.Lit{table.Type(logic.String), like("^a"), table.Or(like("^b"), like("^c"), like("^d"), like("z$"), like("^e"))}
	for calls := 0; ; calls++ {
		ctx := &fading{t.Context(), calls}
		a := New(ctx, table, DefaultSteps).Find(query...)
		if a.Status == Empty {
			t.Fatalf("ended at call %d: no value, though az is one", calls)
		}
		if ctx.left >= 0 {
			break
		}
	}
}

// TestProvisionalProofs holds the least fixpoint to account: a proof that
// leans on an open state must not outlive that state's having a value.
func TestProvisionalProofs(t *testing.T) {
	table := logic.NewTable()
	g := logic.NewGraph(table)
	// tree: an object whose "l", if required, is a tree; leaf: null
	tree := g.Cell()
	node := g.Node(logic.Node{Kind: logic.And},
		g.Lit(table.Type(logic.Object)),
		g.Node(logic.Node{Kind: logic.Required, Text: "l"}),
		g.Node(logic.Node{Kind: logic.Every, Region: table.Name("l")}, tree))
	g.Set(tree, g.Or(node, g.Lit(table.Type(logic.Null))))
	root, onlyNodes := g.Resolve(tree), g.Resolve(node)
	s := New(context.Background(), table, DefaultSteps)
	if a := s.Find(onlyNodes); a.Status != Found || a.Value.Key() != `{"l":null}` {
		t.Errorf("a node: got %+v", a)
	}
	if a := s.Find(root, onlyNodes); a.Status != Found {
		t.Errorf("a tree that is a node: got %+v", a)
	}
	endless := g.Cell()
	loop := g.Node(logic.Node{Kind: logic.And},
		g.Lit(table.Type(logic.Object)),
		g.Node(logic.Node{Kind: logic.Required, Text: "l"}),
		g.Node(logic.Node{Kind: logic.Every, Region: table.Name("l")}, endless))
	g.Set(endless, loop)
	if a := s.Find(g.Resolve(loop)); a.Status != Empty {
		t.Errorf("an endless tree: got %+v, want none", a)
	}
}
