package text

import "testing"

func TestText(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{Count(0, "file", "files"), "0 files"},
		{Count(1, "file", "files"), "1 file"},
		{Count(2, "file", "files"), "2 files"},
		{Clip("", 0), ""},
		{Clip("abc", 3), "abc"},
		{Clip("abcd", 3), "abc…"},
		{Clip("日本語", 3), "日本語"},
		{Clip("日本語", 2), "日本…"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
