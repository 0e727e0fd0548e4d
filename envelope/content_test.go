package envelope_test

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
)

func TestStoredEventsAreFoundAgain(t *testing.T) {
	for _, size := range []int{0, 1 << 16} { // the large ones are hashed
		event := strings.Replace(line("a", 1, 1, 1), "{}}\n", `{"text":"a`+strings.Repeat("x", size)+`"}}`, 1)
		padded := "{" + strings.Repeat(" ", 1<<16) + event[1:]
		other := strings.Replace(event, `"text":"a`, `"text":"b`, 1)
		for _, layout := range []string{
			"E\nE\nO", "\xef\xbb\xbfE\r\nE\r\nO\r\n", "\n \n  E \n\nE\nO\n", "[ E ,\n E][O]", "E\nP\nO", "P\nE\nO",
		} {
			text := strings.NewReplacer("E", event, "P", padded, "O", other).Replace(layout)
			sum, findings := run(t, envelope.Stream{Reader: strings.NewReader(text)})
			if sum.Redelivered != 1 || len(findings) != 1 || findings[0].Rule != "envelope/event-id-reused" {
				t.Errorf("%q, %d bytes more: got %+v, %v", layout, size, sum, findings)
			}
		}
	}
}

func TestStoredFileChanges(t *testing.T) {
	text := line("a", 1, 1, 1) + line("a", 1, 2, 2) + line("a", 1, 2, 2)
	schemas := source(t, map[string][]byte{"schemas/events/parcel.shipped/1.json": []byte(`{"type":"object"}`)})
	for name, now := range map[string]string{"cut short": text[:len(text)/2], "shifted": text[7:], "zeros": strings.Repeat("\x00", len(text))} {
		in := envelope.Stream{Name: "e", Reader: strings.NewReader(text), Stored: strings.NewReader(now), Workers: 1}
		sum, err := envelope.NewChecker(schemas, envelope.Options{}).Read(t.Context(), in, func(f evctl.Finding) { t.Error(f) })
		if err == nil || !strings.HasPrefix(err.Error(), "e:3: the file was modified") || sum.Events != 2 || sum.Redelivered != 0 {
			t.Errorf("%s: got %+v, %v", name, sum, err)
		}
	}
}
