//go:build bench

package validator

import (
	"runtime"
	"testing"

	"github.com/bytedance/sonic"
	"github.com/goccy/go-json"
)

// BenchmarkEvents measures all peers in turns, in computing time, so that other
// work on the machine disturbs them alike. It reports the median, ns/event, of
// this package and how many times that its peers take, from their medians and
// from their least disturbed rounds (min).
func BenchmarkEvents(b *testing.B) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	peers := append(schemaPeers(b), structPeers()...)
	requireAgreement(b, peers)
	for _, layout := range []string{"compact", "spaced", "shuffled", "bad"} {
		b.Run(layout, func(b *testing.B) {
			events, valid := benchEvents(layout, 500), 500
			if layout == "bad" {
				valid = 0
			}
			race(b, peers, events, ajvEvents(b, events, valid)...)
		})
	}
}

// structPeers take long to compile, so this file has a build tag.
func structPeers() []peer {
	return []peer{{"goccy", structPeer(json.Unmarshal)}, {"sonic", structPeer(sonic.ConfigFastest.Unmarshal)}}
}
