package link_test

import (
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

func TestGraphOrdersAWriteAndAPublish(t *testing.T) {
	const none, write, publish = -1, 0, 1
	to := func(blocks ...int) []int { return blocks }
	for name, c := range map[string]struct {
		blocks []effects.Block
		meets  int
	}{
		"in sequence":     {[]effects.Block{{Site: write, Next: to(1)}, {Site: publish}}, 1},
		"in two branches": {[]effects.Block{{Site: none, Next: to(1, 2)}, {Site: write}, {Site: publish}}, 0},
		"after a loop":    {[]effects.Block{{Site: none, Next: to(1, 2)}, {Site: write, Next: to(0)}, {Site: publish}}, 1},
		"in the handler":  {[]effects.Block{{Site: write, Catch: to(1)}, {Site: publish}}, 0},
		"after a handler": {[]effects.Block{{Site: write, Next: to(2), Catch: to(1)}, {Site: none, Next: to(2)}, {Site: publish}}, 1},
		"in the handler of a loop": {
			[]effects.Block{{Site: none, Next: to(1, 3)}, {Site: write, Next: to(0), Catch: to(2)}, {Site: publish, Next: to(0)}, {Site: none}}, 0},
	} {
		f := &effects.Func{Key: "shop.place", Name: "place", Blocks: c.blocks, Sites: []effects.Site{
			{Pos: evctl.Position{File: "Shop.java", Line: 1}, Func: "Orders.save", Effects: []catalog.Effect{catalog.Write}},
			{Pos: evctl.Position{File: "Shop.java", Line: 2}, Func: "Producer.send", Effects: []catalog.Effect{catalog.Publish}},
		}}
		p := link.Join([]*effects.Package{{Funcs: []*effects.Func{f}}})
		if got := len(p.Meets()); got != c.meets {
			t.Errorf("%s: %d meets, want %d", name, got, c.meets)
		}
		for _, a := range p.Answers {
			if !a.Safe {
				t.Errorf("%s: undecided: %s", name, a.Reason)
			}
		}
	}
}
