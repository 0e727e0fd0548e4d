package textenc

import (
	"bufio"
	"io"
	"strings"
	"testing"
	"testing/iotest"
)

func TestStreamsAndFilesAgree(t *testing.T) {
	for _, c := range []struct {
		raw, want string
		err       error
	}{
		{"", "", nil},
		{"plain é", "plain é", nil},
		{"\xff\xfea\x00\xe9\x00\x3d\xd8\x00\xde\n\x00", "aé😀\n", nil},
		{"\xfe\xff\x00a\xd8\x3d\xde\x00", "a😀", nil},
		{"\xff\xfea\x00b", "a", errUTF16},
		{"\xff\xfea\x00\x3d\xd8", "a", errUTF16},
		{"\xff\xfea\x00\x3d\xd8b\x00c\x00", "a", errUTF16},
		{"\xff\xfe\x00\x00a\x00\x00\x00", "", errUTF32},
	} {
		if got, err := ToUTF8([]byte(c.raw)); string(got) != c.want || err != c.err {
			t.Errorf("file %q: got %q, %v", c.raw, got, err)
		}
		for _, source := range []io.Reader{strings.NewReader(c.raw), iotest.OneByteReader(strings.NewReader(c.raw))} {
			var got []byte
			r, err := NewReader(bufio.NewReader(source))
			if err == nil {
				got, err = io.ReadAll(r)
			}
			if string(got) != c.want || err != c.err {
				t.Errorf("stream %q: got %q, %v", c.raw, got, err)
			}
		}
	}
}
