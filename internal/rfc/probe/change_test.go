package probe

import (
	"encoding/json"
	"net/url"
	"strings"
	"testing"
)

func TestChanges(t *testing.T) {
	const form = "Content-Type: application/x-www-form-urlencoded"
	o := Operation{Mutate: "/z", Volatile: []string{"/meta", "?trace", "/set/order", "/log/0/at"}}
	for _, c := range []struct{ query, header, body, want string }{
		{"", "", `{ "n": 9007199254740993, "z" : [] }`, `/n ?{ "n": 9007199254740994, "z" : [] }`},
		{"", "", `{"a/b":["EUR",null],"meta":{"at":1},"z":true}`, `/z ?{"a/b":["EUR",null],"meta":{"at":1},"z":false}|/a~1b/order ?{"a/b":[null,"EUR"],"meta":{"at":1},"z":true}|/a~1b/0 ?{"a/b":["EUS",null],"meta":{"at":1},"z":true}`},
		{"", "", `[1.9e2,"2026-01-09Z","é"]`, `/0 ?[1.8e2,"2026-01-09Z","é"]|/1 ?[1.9e2,"2026-01-08Z","é"]|/2 ?[1.9e2,"2026-01-09Z","é1"]`},
		{"", "", `{"a":"aB1","b":"Al@x.example"}`, `/a ?{"a":"aB2","b":"Al@x.example"}|/a/case ?{"a":"ab1","b":"Al@x.example"}|/b ?{"a":"aB1","b":"Al@x.examplf"}`},
		{"", "", `{"a":[null, null ,{}]}`, `/a/order ?{"a":[null, {} ,null]}`},
		{"", "", `{"set":[null,{}],"log":[{"at":1},{"at":2}]}`, `/log/1/at ?{"set":[null,{}],"log":[{"at":1},{"at":3}]}`},
		{"trace=1&dry=true&flag", "", "{}", `?dry trace=1&dry=false&flag?{}`},
		{"", form, "a=x+y&b=\n", "/a ?a=x+z&b=\n|/b ?a=x+y&b=1\n"},
		{"", "", "<a/>\n", "its end ?<a/>1\n"},
	} {
		m := message{url: &url.URL{RawQuery: c.query}, header: []string{c.header}, body: c.body}
		var got []string
		for _, one := range o.changes(m) {
			changed := one.apply(m)
			got = append(got, one.name+" "+changed.url.RawQuery+"?"+changed.body)
		}
		if strings.Join(got, "|") != c.want {
			t.Errorf("%s?%s: got %q", c.query, c.body, got)
		}
	}
}

func FuzzChangesKeepJSONValid(f *testing.F) {
	f.Add("a=1&b", `{"a":[0,-1.0E9,"\u00e9",false,null],"":{}}`)
	f.Fuzz(func(t *testing.T, query, body string) {
		m := message{url: &url.URL{RawQuery: query}, body: body}
		for _, one := range new(Operation).changes(m) {
			changed := one.apply(m)
			if changed.body == body && changed.url.RawQuery == query || json.Valid([]byte(body)) && !json.Valid([]byte(changed.body)) {
				t.Errorf("%s gives %s?%s", one.name, changed.url.RawQuery, changed.body)
			}
		}
	})
}
