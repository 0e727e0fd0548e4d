package classfile

import (
	"fmt"
	"strings"
)

// The tags of constants.
const (
	tagText            = 1
	tagInteger         = 3
	tagFloat           = 4
	tagLong            = 5
	tagDouble          = 6
	tagClass           = 7
	tagString          = 8
	tagField           = 9
	tagMethod          = 10
	tagInterfaceMethod = 11
	tagNameAndType     = 12
	tagMethodHandle    = 15
	tagMethodType      = 16
	tagDynamic         = 17
	tagInvokeDynamic   = 18
	tagModule          = 19
	tagPackage         = 20
)

// A constant is an entry of the constant pool: a text, or up to two numbers.
type constant struct {
	tag uint8
	// first and second are the entry's numbers in the order of the JVM specification (4.4). Most are indexes of
	// other entries: a class has its name, and a member has its class and then its name and type.
	first, second uint16
	text          string // set only for tagText
}

// A pool is the constant pool of a class. If an index is wrong, a method
// records the error in the given reader and returns a zero value.
type pool []constant

// A Member is a field or a method, as an instruction names it.
type Member struct {
	Owner, Name, Descriptor string
}

func readPool(r *reader) pool {
	size := r.u2()
	// Entry 0 is unused. The size of the file bounds the capacity, because a damaged file may claim any size.
	p := make(pool, 1, min(size, len(r.data))+1)
	for len(p) < size && r.err == nil {
		c := constant{tag: uint8(r.u1())}
		switch c.tag {
		case tagText:
			c.text = strings.ToValidUTF8(string(r.bytes(r.u2())), "?")
		case tagClass, tagString, tagMethodType, tagModule, tagPackage:
			c.first = uint16(r.u2())
		case tagInteger, tagFloat, tagField, tagMethod, tagInterfaceMethod, tagNameAndType, tagDynamic, tagInvokeDynamic:
			c.first = uint16(r.u2())
			c.second = uint16(r.u2())
		case tagMethodHandle:
			c.first = uint16(r.u1())
			c.second = uint16(r.u2())
		case tagLong, tagDouble:
			r.bytes(8)
			p = append(p, c) // a long or a double takes two entries
		default:
			r.fail(fmt.Errorf("constant %d has the unknown tag %d", len(p), c.tag))
		}
		p = append(p, c)
	}
	return p
}

// at returns the constant at an index, which must have a tag in the given range.
func (p pool) at(r *reader, index int, lowest, highest uint8) constant {
	if index >= len(p) || p[index].tag < lowest || p[index].tag > highest {
		r.fail(fmt.Errorf("constant %d is missing or of the wrong kind", index))
		return constant{}
	}
	return p[index]
}

// any returns the constant at an index, whatever its tag. The range is that of all tags.
func (p pool) any(r *reader, index int) constant { return p.at(r, index, tagText, tagPackage) }

func (p pool) text(r *reader, index int) string { return p.at(r, index, tagText, tagText).text }

// optionalText is like text, and returns "" for the index 0.
func (p pool) optionalText(r *reader, index int) string {
	if index == 0 {
		return ""
	}
	return p.text(r, index)
}

func (p pool) class(r *reader, index int) string {
	return p.text(r, int(p.at(r, index, tagClass, tagClass).first))
}

func (p pool) nameAndType(r *reader, index int) Member {
	c := p.at(r, index, tagNameAndType, tagNameAndType)
	return Member{Name: p.text(r, int(c.first)), Descriptor: p.text(r, int(c.second))}
}

func (p pool) member(r *reader, index int) Member {
	c := p.at(r, index, tagField, tagInterfaceMethod)
	m := p.nameAndType(r, int(c.second))
	m.Owner = p.class(r, int(c.first))
	return m
}
