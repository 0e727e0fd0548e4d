package adopt

import "testing"

func TestSetKeyKeepsTheRest(t *testing.T) {
	for text, want := range map[string]string{
		"":                             "r:\n  url: \"u\"\n",
		"v: 1 # c\n":                   "v: 1 # c\nr:\n  url: \"u\"\n",
		"\ufeffr: # c\r\n    n: e\r\n": "\ufeffr: # c\r\n    url: \"u\"\r\n    n: e\r\n",
		"r: {n: e} # c\n":              "r: {url: \"u\", n: e} # c\n",
		"r:\n  {n: e}\n":               "r:\n  {url: \"u\", n: e}\n",
		"{v: é, \"r\": {n: e}}\n":      "{v: é, \"r\": {url: \"u\", n: e}}\n",
		"{v: 1}\n":                     "{r: {url: \"u\"}, v: 1}\n",
		"r: {}\n":                      "r: {url: \"u\"}\n",
		"r: # c\nv: 1\n":               "r: {url: \"u\"} # c\nv: 1\n",
		"r: ~\n":                       "r: {url: \"u\"}\n",
		"r: &a\n  n: e\n":              "r: &a\n  url: \"u\"\n  n: e\n",
		"---\nv: 1\n...\n":             "---\nr: {url: \"u\"}\nv: 1\n...\n",
		"  v: 1\n":                     "  r: {url: \"u\"}\n  v: 1\n",
		"r: {url: '', n: e}\n":         "r: {url: \"u\", n: e}\n",
		"r:\n  url: a-{record} # c\n":  "r:\n  url: \"u\" # c\n",
		"r: {url: u}\n":                "r: {url: u}\n",
	} {
		f := File{Path: "evctl.yaml", Text: text}
		if err := setKey(&f, "r.url", "u"); err != nil || f.Text != want {
			t.Errorf("%q: got %q, %v; want %q", text, f.Text, err, want)
		}
	}
}
