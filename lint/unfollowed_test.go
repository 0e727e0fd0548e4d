package lint

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/tools/txtar"
)

func TestUnfollowedCallsHavePositions(t *testing.T) {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOWORK", "off")
	files, err := txtar.FS(txtar.Parse([]byte(`
-- shop/go.mod --
module shop.example
go 1.24
require corp.example/bus v1.0.0
replace corp.example/bus => ../third_party/bus
-- third_party/bus/go.mod --
module corp.example/bus
-- third_party/bus/bus.go --
package bus
type Client struct{}
func NewPublisher() *Client { return nil }
func (c *Client) Publish() {}
func (c *Client) Send() {}
func (c *Client) NotifyClose() {}
func (c *Client) Published() {}
-- shop/main.go --
package main
import "corp.example/bus"
type Service struct{ events, lines chan string; onEvent []func(int); now func() }
func (s *Service) Place() {
	c := bus.NewPublisher()
	c.Publish()
	c.Send()
	c.Published()
	s.events <- "placed"
	s.lines <- "placed"
	s.onEvent[0](1)
	s.now()
	c.NotifyClose()
}
type EventBus struct{ cancel func() }
func (b *EventBus) Close() { b.cancel() }
`)))
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	r, err := Run(t.Context(), Options{Root: filepath.Join(dir, "shop"), NoCache: true})
	if err != nil {
		t.Fatal(err)
	}
	var lines []int
	for _, p := range r.Findings {
		if p.Rule == "lint/undecided" {
			lines = append(lines, p.Position.Line)
		}
	}
	if want := []int{6, 7, 9, 11}; !slices.Equal(lines, want) || r.UnresolvedPublishes != len(want) {
		t.Errorf("%d calls, on lines %v, want %v", r.UnresolvedPublishes, lines, want)
	}
}
