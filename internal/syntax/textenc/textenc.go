// Package textenc converts text files, as editors and shells save them, to
// UTF-8 without a byte order mark.
package textenc

import (
	"bytes"
	"encoding/binary"
	"errors"
	"unicode/utf16"
	"unicode/utf8"
)

var (
	errUTF16 = errors.New("invalid UTF-16: save the file as UTF-8")
	errUTF32 = errors.New("the file is encoded as UTF-32: save it as UTF-8")
)

// ToUTF8 returns raw without a byte order mark, converted if it is UTF-16. UTF-16
// is recognized by its mark, or by two leading ASCII characters. Other text is
// neither copied nor validated. With an error comes the text before the fault.
func ToUTF8(raw []byte) ([]byte, error) {
	has := func(prefix string) bool { return bytes.HasPrefix(raw, []byte(prefix)) }
	switch {
	case has("\xef\xbb\xbf"):
		return raw[3:], nil
	case isUTF32(raw):
		return nil, errUTF32
	case has("\xff\xfe"):
		return fromUTF16(raw[2:], binary.LittleEndian)
	case has("\xfe\xff"):
		return fromUTF16(raw[2:], binary.BigEndian)
	case len(raw) < 4:
	case raw[0] != 0 && raw[1] == 0 && raw[2] != 0 && raw[3] == 0:
		return fromUTF16(raw, binary.LittleEndian)
	case raw[0] == 0 && raw[1] != 0 && raw[2] == 0 && raw[3] != 0:
		return fromUTF16(raw, binary.BigEndian)
	}
	return raw, nil
}

// ToLF replaces each CRLF with LF. As in git, a text with NUL, such as UTF-16, stays as it is.
func ToLF(text []byte) []byte {
	if bytes.IndexByte(text, '\r') < 0 || bytes.IndexByte(text, 0) >= 0 {
		return text
	}
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}

func isUTF32(raw []byte) bool {
	return bytes.HasPrefix(raw, []byte("\xff\xfe\x00\x00")) || bytes.HasPrefix(raw, []byte("\x00\x00\xfe\xff"))
}

func fromUTF16(raw []byte, order binary.ByteOrder) ([]byte, error) {
	text, rest := decodeUTF16(raw, order)
	if len(rest) > 0 {
		return text, errUTF16
	}
	return text, nil
}

// decodeUTF16 converts raw up to the first incomplete or invalid character.
func decodeUTF16(raw []byte, order binary.ByteOrder) (text, rest []byte) {
	text = make([]byte, 0, len(raw)/2)
	for ; len(raw) >= 2; raw = raw[2:] {
		r := rune(order.Uint16(raw))
		if utf16.IsSurrogate(r) {
			if len(raw) < 4 {
				break
			}
			if r = utf16.DecodeRune(r, rune(order.Uint16(raw[2:]))); r == utf8.RuneError {
				break
			}
			raw = raw[2:]
		}
		text = utf8.AppendRune(text, r)
	}
	return text, raw
}
