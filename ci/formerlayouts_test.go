package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// A version that returns is compared with its deleted file, or the run says that it was not.
func TestUnreadableHistoryOfTheLayoutIsNoPass(t *testing.T) {
	const schema = `{"$schema": "http://json-schema.org/draft-07/schema#", "properties": {"total": {"type": "integer"}}}`
	for _, lost := range []string{"main~2:evctl.yaml", "main~2:ev/o/1.json", "main~1^{tree}", "main~1:ev"} {
		t.Run(lost, func(t *testing.T) {
			r := newRepo(t).
				commit("evctl.yaml", "version: 1\nschemas: [{path: 'ev/{subject}/{version}.json'}]\n", "ev/o/1.json", schema+"\n", "ev/p/1.json", schema).
				commit("ev/o/1.json", "").
				commit("evctl.yaml", "version: 1\nschemas: [{path: 'events/{subject}/{version}.json'}]\n", "ev/p/1.json", "", "events/p/1.json", schema, "events/q/1.json", schema).
				branch("change").commit("events/o/1.json", strings.Replace(schema, "integer", "string", 1))
			id, err := exec.Command("git", "-C", r.root, "rev-parse", lost).Output()
			if err == nil {
				err = os.Remove(filepath.Join(r.root, ".git", "objects", string(id[:2]), strings.TrimSpace(string(id[2:]))))
			}
			if err != nil {
				t.Fatal(err)
			}
			if out, err := r.run(); err == nil && (len(out.Findings) != 1 || out.Findings[0].Rule != "registry/not-checked") {
				t.Errorf("the run ends with the findings %v and no error", out.Findings)
			}
		})
	}
}
