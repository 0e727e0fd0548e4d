package jsondoc

import "testing"

func TestKeepLast(t *testing.T) {
	for text, want := range map[string]string{
		`{"a":1,"b":2}`:                       `{"a":1,"b":2}`,
		`{"a":1,"b":2,"a":3,"a":4}`:           `{      "b":2,      "a":4}`,
		`{"a":1,"\u0061":2}`:                  `{      "\u0061":2}`,
		"{\"a\":{\"a\":1,\n\"a\":2},\"a\":3}": "{           \n       \"a\":3}",
		`[{"a":"a"},{"a":["a","a"],"a":2}]`:   `[{"a":"a"},{              "a":2}]`,
		`{"a":1,"a":2`:                        `{"a":1,"a":2`,
		``:                                    ``,
	} {
		if got, changed := KeepLast([]byte(text)); string(got) != want || changed != (text != want) {
			t.Errorf("%s: got %q, %v, want %q", text, got, changed, want)
		}
	}
}
