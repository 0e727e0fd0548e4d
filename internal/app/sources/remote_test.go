package sources

import (
	"testing"

	"github.com/evctl/evctl/ci/config"
)

// The table of back ends and the configuration must agree on what is remote, or
// --offline would not keep a back end off the network.
func TestBackendsAgreeWithTheConfiguration(t *testing.T) {
	covered := map[backend]bool{}
	for _, c := range []struct {
		registry config.Registry
		host     string
		dryRun   bool
	}{
		{config.Registry{Name: "events", Dir: "schemas"}, "", false},
		{config.Registry{URL: "http://127.0.0.1:1,http://127.0.0.1:2"}, "127.0.0.1:1, 127.0.0.1:2", true},
		{config.Registry{Name: "events", Glue: config.Glue{Region: "eu-west-1"}}, "glue:events", false},
		{config.Registry{Name: "events", Glue: config.Glue{Registry: "prod"}}, "glue:prod", false},
	} {
		covered[backendOf(c.registry)] = true
		remote, err := OpenRemote(c.registry)
		if err != nil || (remote != nil) != c.registry.Remote() {
			t.Errorf("%+v: opened %v, %v", c.registry, remote, err)
		}
		if _, dryRun := remote.(DryRunner); dryRun != c.dryRun || Host(c.registry) != c.host {
			t.Errorf("%+v: dry run %v, host %q", c.registry, dryRun, Host(c.registry))
		}
		c.registry.LeaveRemote()
		if b := backendOf(c.registry); b != nil {
			t.Errorf("%T is still configured after LeaveRemote", b)
		}
	}
	for _, b := range backends() {
		if !covered[b] {
			t.Errorf("%T has no case in this test", b)
		}
	}
}
