package archive

import (
	"fmt"
	"io"
	"os/exec"
	"testing"

	"github.com/evctl/evctl/internal/bucket"
)

func TestValidateReadsObjectStorage(t *testing.T) {
	w := &world{TB: t}
	w.useS3()
	b, err := bucket.Open(t.Context(), w.destination)
	w.must(err)
	for name, version := range map[string]int{"sink/orders+0+0.json": 1, "sink/orders+0+1.json": 3, "loose/a": 1, "loose/b.ndjson": 2} {
		w.must(b.Put(func(out io.Writer) (string, error) {
			_, err := fmt.Fprintf(out, `{"event_id":"0192b3c8-11d4-7e5a-b0c1-%012[1]d","event_type":"order.paid","schema_version":1,"aggregate_type":"order","aggregate_id":"o1",`+
				`"aggregate_version":%[1]d,"occurred_at":"2026-03-01T10:00:00.000Z","producer":"shop","correlation_id":"c","payload":{}}`, version)
			return name, err
		}))
	}
	const at = "s3://events/prod/eu/"
	for _, c := range []struct {
		args []string
		exit int
		says string
	}{
		{[]string{at + "sink"}, 1, at + "sink/orders+0+1.json:1:"},
		{[]string{at + "loose/"}, 0, "2 unordered files"},
		{[]string{at + "loose/a"}, 0, "1 event"},
		{[]string{at + "none"}, 2, "contains no event files"},
		{[]string{"--fork-of", at + "sink", at + "loose"}, 1, "1 lost event"},
	} {
		command := exec.Command(evctl, append([]string{"validate"}, c.args...)...)
		command.Dir = t.TempDir()
		out, _ := command.CombinedOutput()
		if w.mentions(string(out), c.says); command.ProcessState.ExitCode() != c.exit {
			t.Errorf("%v: exit code %d, want %d:\n%s", c.args, command.ProcessState.ExitCode(), c.exit, out)
		}
	}
}
