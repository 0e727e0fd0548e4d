package escape

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestEscapes(t *testing.T) {
	for _, test := range []struct {
		escape   func(string) string
		in, want string
	}{
		{Line, "naïve a::b #[c]", "naïve a::b #[c]"},
		{Line, "a\x1b[2J\r\n\tb\u202e\u009b\x7f\xff", `a\x1b[2J\r\n\tb\u202e\u009b\x7f\ufffd`},
		{Line, " \u00a0::error::x", " \u00a0" + `\::error::x`},
		{Line, "a ###[group]b", `a ###\[group]b`},
		{Lines, "a\n\t::error::x\r\n", "a\n\t" + `\::error::x\r` + "\n"},
		{Command, "5%\n##[a]\x1b", `5%25%0A##\[a]\x1b`},
		{CommandProperty, "a,b::c", "a%2Cb%3A%3Ac"},
		{Markdown, "é <b>*a_b*</b> [x](y) | &#64;z", "é &lt;b\\>\\*a\\_b\\*&lt;/b\\> \\[x\\](y) \\| `&#64`;z"},
		{Markdown, `"@type" of @org/team.`, "\"`@type`\" of `@org/team`."},
		{Markdown, "https://a.example/b_c, WWW.a.example #12 GH-3 a@b.example", "`https://a.example/b_c`, `WWW.a.example` `#12` `GH-3` `a@b.example`"},
		{Markdown, "::error::x\n##[a]", `\::error::x\\n\#\#\[a\]`},
		{Markdown, "$ref$ !12 %3 5% no!", `\$ref\$ \!12 \%3 5% no!`},
		{Markdown, "@a##[b]", "`@a##`\\[b\\]"},
		{Code, "a`b\n", "`` a`b\\n ``"},
	} {
		if got := test.escape(test.in); got != test.want {
			t.Errorf("%q: got %s, want %s", test.in, got, test.want)
		}
	}
}

func FuzzEscapes(f *testing.F) {
	f.Add("a\x1b\n ::error::##[b]\u202e\U000e0001\u0085")
	f.Fuzz(func(t *testing.T, text string) {
		encoded, _ := json.Marshal(text)
		var want, got string
		if json.Unmarshal(encoded, &want) != nil || json.Unmarshal([]byte(JSON(string(encoded))), &got) != nil || got != want {
			t.Errorf("JSON changes %q to %q", want, got)
		}
		for _, out := range []string{Line(text), Markdown(text), Code(text), JSON(string(encoded))} {
			if strings.ContainsFunc(out, hidden) || strings.Contains(out, "##[") || strings.HasPrefix(strings.TrimSpace(out), "::") {
				t.Errorf("%q is written as %q", text, out)
			}
		}
		if once := Line(text); Line(once) != once {
			t.Errorf("%q is escaped twice", once)
		}
	})
}
