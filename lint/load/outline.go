package load

import "bytes"

// outline returns the source with the given body in place of each function body, and without the
// elements of long literals. The result declares the same names and types:
//
//	func F() int { return 1 } // becomes func F() int {}
//
// It scans bytes, which is several times faster than parsing. Source that it does not
// understand is returned unchanged, so that the parser reports the error.
func outline(src []byte, body string) []byte {
	o := outliner{src: src, body: body, out: make([]byte, 0, len(src)/2)}
	for o.at < len(src) {
		if !o.declaration() {
			return src
		}
	}
	return append(o.out, src[o.kept:]...)
}

// An outliner scans src and copies it to out, except for the parts that it replaces.
// Each method that returns a bool advances the offset at, and reports false for malformed source.
type outliner struct {
	src, out []byte
	body     string
	at       int
	kept     int // src[:kept] is already copied or replaced
}

// declaration moves over one token outside of any body, or over a function.
func (o *outliner) declaration() bool {
	switch c := o.src[o.at]; {
	case isLetter(c):
		switch o.identifier() {
		case "func":
			return o.function()
		case "var":
			return o.variables()
		}
		return true
	case c == '(' || c == '{' || c == '[':
		return o.group()
	}
	return o.token()
}

// function moves over a signature and leaves out the body, if there is one.
func (o *outliner) function() bool {
	lastWord := ""    // the previous word, unless brackets have followed it
	hasBegun := false // a word or brackets have followed the keyword func
	for o.at < len(o.src) {
		switch c := o.src[o.at]; {
		case c == '\n' && hasBegun:
			return true // the signature ends without a body
		case c == '{' && !isTypeKeyword(lastWord):
			start := o.at
			if !o.group() {
				return false
			}
			o.replaceFrom(start, o.body)
			return true
		case c == '(' || c == '{' || c == '[':
			if !o.group() {
				return false
			}
			lastWord, hasBegun = "", true
		case isLetter(c):
			lastWord, hasBegun = o.identifier(), true
		default:
			if !o.token() {
				return false
			}
		}
	}
	return true
}

// isTypeKeyword reports whether the braces after a word belong to a type, and not to a body or a literal.
func isTypeKeyword(word string) bool { return word == "struct" || word == "interface" }

// replaceFrom copies the source up to the offset start, and then writes a text in place of src[start:at].
func (o *outliner) replaceFrom(start int, text string) {
	o.out = append(append(o.out, o.src[o.kept:start]...), text...)
	o.kept = o.at
}

// variables moves over the declaration of one variable or of a group. It empties long literals,
// whose elements do not affect the types.
func (o *outliner) variables() bool {
	depth := 0              // of the open parentheses and square brackets
	lastWord := ""          // the previous word, unless braces have followed it
	countsElements := false // the declaration has had a [...], so the elements of a literal may give a length
	for o.at < len(o.src) {
		switch c := o.src[o.at]; {
		case c == '\n' && depth == 0:
			return true
		case c == '{':
			if !o.literal(countsElements || isTypeKeyword(lastWord)) {
				return false
			}
			lastWord = ""
		case c == '(' || c == '[':
			countsElements = countsElements || bytes.HasPrefix(o.src[o.at:], []byte("[...]"))
			depth++
			o.at++
		case c == ')' || c == ']':
			depth--
			o.at++
		case isLetter(c):
			lastWord = o.identifier()
		default:
			if !o.token() {
				return false
			}
		}
	}
	return true
}

// longLiteral is the size in bytes above which a literal is emptied.
const longLiteral = 200

// literal moves over a pair of braces, and empties a long pair unless it affects a type.
// The braces of a struct or interface type do, and so do those of [...]T{…}, whose elements give the length.
func (o *outliner) literal(affectsType bool) bool {
	start := o.at
	if !o.group() {
		return false
	}
	isLong := o.at-start > longLiteral
	if isLong && !affectsType {
		o.replaceFrom(start, "{}")
	}
	return true
}

// group moves over brackets and all that is between them. It scans most of the source, so it
// works on a local copy of the offset, and updates o.at only for token and at the end.
func (o *outliner) group() bool {
	depth := 0
	for src, at := o.src, o.at; at < len(src); at++ {
		switch src[at] {
		case '(', '{', '[':
			depth++
		case ')', '}', ']':
			if depth--; depth == 0 {
				o.at = at + 1
				return true
			}
		case '"', '\'', '`', '/':
			o.at = at
			if !o.token() { // brackets in a string or a comment do not count
				return false
			}
			at = o.at - 1 // the loop adds one
		}
	}
	return false
}

// token moves over a comment, a string, a rune or one byte.
func (o *outliner) token() bool {
	switch c := o.src[o.at]; c {
	case '"', '\'':
		return o.quoted(c)
	case '`':
		for o.at++; o.at < len(o.src); o.at++ {
			if o.src[o.at] == '`' {
				o.at++
				return true
			}
		}
		return false
	case '/':
		return o.comment()
	}
	o.at++
	return true
}

// quoted moves over a string or a rune, which must end on its line.
func (o *outliner) quoted(quote byte) bool {
	for o.at++; o.at < len(o.src); o.at++ {
		switch o.src[o.at] {
		case '\\':
			o.at++
		case quote:
			o.at++
			return true
		case '\n':
			return false
		}
	}
	return false
}

// comment moves over a comment, or over a slash that starts none. The newline after a line comment is left unread.
func (o *outliner) comment() bool {
	rest := o.src[o.at:]
	switch {
	case len(rest) > 1 && rest[1] == '/':
		line, _, _ := bytes.Cut(rest, []byte("\n"))
		o.at += len(line)
	case len(rest) > 1 && rest[1] == '*':
		for o.at += 2; o.at+1 < len(o.src); o.at++ {
			if o.src[o.at] == '*' && o.src[o.at+1] == '/' {
				o.at += 2
				return true
			}
		}
		return false
	default:
		o.at++
	}
	return true
}

func (o *outliner) identifier() string {
	start := o.at
	for o.at < len(o.src) && (isLetter(o.src[o.at]) || o.src[o.at] >= '0' && o.src[o.at] <= '9') {
		o.at++
	}
	return string(o.src[start:o.at])
}

// isLetter reports whether a byte may start an identifier. Each byte of a character outside ASCII counts.
func isLetter(c byte) bool {
	return c == '_' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= 0x80
}
