package syntax

import (
	"strings"
	"testing"
)

func FuzzDecode(f *testing.F) {
	module := "\x01" + strings.Repeat("\x01\x00\x00\x00", 4) + "x"
	f.Add([]byte(module + "\x02" + module + "\x00\x06" + module + "\x00\x00"))
	f.Add([]byte(module + "\x09" + module + "\x00\x00"))
	f.Add([]byte(strings.Repeat(module+"\x06", maxDepth+2)))
	f.Fuzz(func(t *testing.T, data []byte) {
		tree, size := decode(data), 0
		tree.Walk(func(n *Node) bool {
			size += headerSize + len(n.Text)
			return true
		})
		if size > len(data) {
			t.Errorf("%d bytes give a tree of %d bytes", len(data), size)
		}
		if tree.Is(Module) && decode(data[:len(data)-1]) != nil {
			t.Error("a truncated tree is accepted")
		}
	})
}
