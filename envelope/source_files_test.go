package envelope_test

import (
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/devtools/ruletest"
)

// source returns the registry in the folder schemas of the files.
func source(t testing.TB, files map[string][]byte) evctl.Source {
	s, err := envelope.FromFS(ruletest.Below("schemas/", files))
	if err != nil {
		t.Fatal(err)
	}
	return s
}
