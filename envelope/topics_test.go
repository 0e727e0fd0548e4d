package envelope

import "testing"

func TestATopicTakesItsOwnRuleOrThatOfItsLongestPrefix(t *testing.T) {
	table := newTopicTable(map[string]TopicOptions{
		"orders.*":       {Subject: "short"},
		"orders.eu.*":    {Subject: "long"},
		"orders.eu.paid": {Subject: "exact"},
	}, nil)
	for topic, want := range map[string]string{
		"orders.eu.paid": "exact",
		"orders.eu.sent": "long",
		"orders.us":      "short",
		"orders":         "",
		"dlq.orders.us":  "",
	} {
		if got := table.find(topic).subject.Subject; got != want {
			t.Errorf("%s: got the subject %q, want %q", topic, got, want)
		}
	}
}
