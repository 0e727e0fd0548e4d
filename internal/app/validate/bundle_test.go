package validate

import (
	"testing"

	"github.com/evctl/evctl/envelope"
)

func TestBundleAcceptsCloudEventsOnlyIfConfigured(t *testing.T) {
	cfg, _ := remoteWithIDs(t)
	for _, accept := range []*bool{nil, new(false), new(true)} {
		cfg.Envelope.CloudEvents.Accept = accept
		bundle, _, err := Bundle(t.Context(), cfg, "")
		if err != nil {
			t.Fatal(err)
		}
		files, err := envelope.FromBundle(bundle)
		if err != nil {
			t.Fatal(err)
		}
		if got, want := files.Options().CloudEvents.Accept, accept != nil && *accept; got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}
