package confluent

import (
	"strings"
	"testing"
)

func TestContextOfABundle(t *testing.T) {
	t.Parallel()
	f := newFake(t, map[string]string{
		"GET /subjects": `["default"]`, "GET /contexts/.eu/subjects": `[":.eu:eu"]`, "GET /contexts/.us/subjects": `[":.us:us"]`,
	})
	for _, c := range []struct{ path, configured, bundled, want string }{
		{want: "default"},
		{bundled: ".eu", want: "eu"},
		{configured: ".us", bundled: ".eu", want: "us"},
		{path: "/contexts/.us", bundled: ".eu", want: "us"},
		{path: "/contexts/.us/", configured: ".eu", want: "us"},
	} {
		r := open(t, Config{URLs: []string{f.URL + c.path}, Context: c.configured}).ForBundle(c.bundled)
		if got, err := r.(*Registry).Subjects(t.Context()); err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestMockAddressNeedsABundle(t *testing.T) {
	t.Parallel()
	r := open(t, Config{URLs: []string{"mock://my tests"}})
	if r.ForBundle(".eu") != nil {
		t.Error("the mock resolves ids")
	}
	if _, err := r.Subjects(t.Context()); err == nil || !strings.Contains(err.Error(), "with a bundle") {
		t.Errorf("got %v", err)
	}
}
