package pattern

// Approximate returns a pattern like one that is [Unsupported], or nil: without
// look-behinds, flags and far ends of repetitions, and with its group again for
// a back-reference. Its strings are worth trying; it proves nothing.
//
// It is nil, too, where engines differ in what a back-reference means: beside a
// repeated group, and by number beside a named one.
func Approximate(ecma string) *Pattern {
	p, _ := translate(ecma, true)
	return p
}

// Bounds on an approximation.
const (
	maxRough  = 32 // optional repetitions that are written out
	maxCopies = 6  // back-references: each may double the tree
)

func (p *parser) lookBehind() (*node, error) {
	if !p.rough {
		return nil, p.unsupported("look-behind")
	}
	_, err := p.body()
	return sequenceOf(), err
}

func (p *parser) flags() (*node, error) {
	if !p.rough {
		return nil, p.unsupported("an inline flag (" + string(p.in[p.pos:min(p.pos+2, len(p.in))]) + "…)")
	}
	for p.more() && !p.peek(")") && !p.take(":") {
		p.pos++
	}
	return p.body()
}

// backReference takes a name for that of the latest group.
func (p *parser) backReference() (*node, error) {
	if p.copies++; !p.rough || p.copies > maxCopies || p.named && !p.peek(`\k`) {
		return nil, p.unsupported("a back-reference")
	}
	p.pos++
	number, _ := p.number()
	if p.take("k<") && p.name() {
		number = len(p.groups)
	}
	if number < 1 || number > len(p.groups) || p.groups[number-1] == nil {
		return sequenceOf(), nil
	}
	return p.groups[number-1], nil
}
