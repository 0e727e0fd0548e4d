package judge

import "testing"

func TestAGuessAmongListenersMakesNoSender(t *testing.T) {
	listener := &Routine{Blocks: []Block{{Call: &Call{Kind: MayPublish}}}}
	raiser := &Routine{Blocks: []Block{{Call: &Call{Kind: MayPublish, Targets: []*Routine{listener}}}}}
	if sends := Senders([]*Routine{listener, raiser}); !sends[listener] || sends[raiser] {
		t.Errorf("the listener sends: %t, the raiser sends: %t", sends[listener], sends[raiser])
	}
}
