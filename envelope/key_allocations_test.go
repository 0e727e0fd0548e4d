//go:build !race

package envelope_test

import (
	"log/slog"
	"testing"

	"github.com/evctl/evctl/envelope"
)

func TestKeysTakeNoMemory(t *testing.T) {
	options := recordOptions()
	options.Logger, options.Observer = slog.New(slog.DiscardHandler), func(envelope.Judgement) {}
	v := newValidator(t, recordRegistry(), options)
	for name, test := range recordCases() {
		if test.rule != "" || test.allocates {
			continue
		}
		value := []byte(test.value)
		for _, key := range [][]byte{keyOf(test), nil, []byte(`"\u0031"`), []byte("\x00\x00\x00\x02"), []byte(prefix(9) + "\x022")} {
			if n := testing.AllocsPerRun(10, func() { v.ValidateKafkaRecord(envelope.Writer(), test.topic, key, nil, value) }); n > 0 {
				t.Errorf("%s, key %q: %v allocations", name, key, n)
			}
		}
	}
}
