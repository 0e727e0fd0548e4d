package syntax

import "encoding/binary"

// maxDepth limits the nesting of a tree, and so the recursion of the code that reads the tree.
const maxDepth = 400

// A node is encoded as a header, the text, the children, and a zero byte. The header holds the kind in one byte,
// and then Line, Column, Last and the size of the text, in four little-endian bytes each.
// One byte before each child numbers the child's field, from 1 for Target to 8 for Finally.
const headerSize = 17

type decoder struct {
	data    []byte
	tooDeep *Node // the failure, if the tree exceeds maxDepth
}

// decode returns a Module, or a node of the kind invalid or tooDeep. The result is nil for malformed data.
func decode(data []byte) *Node {
	d := decoder{data: data}
	if root := d.node(0); len(d.data) == 0 && (root.Is(Module) || root.Is(invalid) || root.Is(tooDeep)) {
		return root
	}
	return d.tooDeep
}

// node returns nil on a failure.
func (d *decoder) node(depth int) *Node {
	if len(d.data) < headerSize {
		return nil
	}
	number := func(i int) int { return int(int32(binary.LittleEndian.Uint32(d.data[1+4*i:]))) }
	n := &Node{Kind: Kind(d.data[0]), Line: number(0), Column: number(1), Last: number(2)}
	if depth > maxDepth {
		n.Kind, d.tooDeep = tooDeep, n
		return nil
	}
	size, rest := number(3), d.data[headerSize:]
	if size < 0 || size > len(rest) {
		return nil
	}
	n.Text, d.data = string(rest[:size]), rest[size:]
	singles := [...]**Node{&n.Target, &n.Value, &n.Type}
	lists := [...]*[]*Node{&n.Decorators, &n.Args, &n.Body, &n.Else, &n.Finally}
	for len(d.data) > 0 {
		field := int(d.data[0]) - 1
		if d.data = d.data[1:]; field < 0 {
			return n
		}
		switch child := d.node(depth + 1); {
		case child == nil || field >= len(singles)+len(lists):
			return nil
		case field < len(singles):
			*singles[field] = child
		default:
			list := lists[field-len(singles)]
			*list = append(*list, child)
		}
	}
	return nil
}
