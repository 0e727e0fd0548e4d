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
		r, _ := open(t, Config{URLs: []string{f.URL + c.path}, Context: c.configured}).ForBundle(c.bundled)
		if got, err := r.(*Registry).Subjects(t.Context()); err != nil || strings.Join(got, " ") != c.want {
			t.Errorf("%+v: got %v, %v", c, got, err)
		}
	}
}

func TestMockOrEmptyAddressNeedsABundle(t *testing.T) {
	t.Parallel()
	for address, wantMock := range map[string]bool{"mock://my tests": true, "": false} {
		r := open(t, Config{URLs: []string{address}})
		if source, isMock := r.ForBundle(".eu"); source != nil || isMock != wantMock {
			t.Errorf("%q: got %v, %v", address, source, isMock)
		}
		if _, err := r.Subjects(t.Context()); err == nil || !strings.Contains(err.Error(), "with a bundle") {
			t.Errorf("%q: got %v", address, err)
		}
	}
}
