package renames

import (
	"slices"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
)

func TestAKeyMayLoseOrGainAMovedType(t *testing.T) {
	moved := callNames{"shared.Event": "payloads.Event"}
	for key, want := range map[string]string{"Emit shared.Event 0": "Emit 0", "Emit paid 0": "Emit payloads.Event paid 0"} {
		forms := moved.variants(evctl.Finding{Rule: "lint/dual-write", Key: key})
		if !slices.ContainsFunc(forms, func(f evctl.Finding) bool { return f.Key == want }) {
			t.Errorf("%q has no variant %q", key, want)
		}
	}
}

func TestACallFollowsTheTypesOfAnUpgradedDependency(t *testing.T) {
	files := func(header, event string) fstest.MapFS {
		return fstest.MapFS{
			"go.mod": {Data: []byte("module example.com/shop\n")},
			"a.go":   {Data: []byte("package shop\n" + header + "\nfunc Close() { bus.Emit(" + event + "{}) }\n")},
		}
	}
	before := files(`import "example.com/shared"`, "shared.Event")
	for want, after := range map[string]fstest.MapFS{
		"payloads.Event":  files(`import p "example.com/shared/payloads"`, "p.Event"),
		"v2.Event":        files(`import "example.com/shared/v2"`, "shared.Event"),
		"shared.Envelope": files(`import "example.com/shared"`, "shared.Envelope"),
		"shop.Event":      files("type Event struct{}", "Event"),
	} {
		step := newStep(before, after, []git.Change{{Path: "a.go"}, {Path: "go.mod"}})
		got := step.Forward(evctl.Finding{Rule: "lint/dual-write", Subject: "shared.Event.Send", Key: "Emit shared.Event 0"})
		if got.Key != "Emit "+want+" 0" || got.Subject != "shared.Event.Send" {
			t.Errorf("%s: got %q in %s", want, got.Key, got.Subject)
		}
	}
}
