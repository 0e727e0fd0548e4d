package validator

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/evctl/evctl/envelope"
)

// ajv returns the validator of that name over a file of events in NDJSON, warmed
// up by so many rounds, or logs why it cannot. Node must find it: npm install ajv
// somewhere, and NODE_PATH=somewhere/node_modules.
func ajv(b *testing.B, file, mode string, warm, valid int) []runner {
	if err := exec.Command("node", "-e", `require("ajv/dist/2020")`).Run(); err != nil {
		b.Logf("no row for ajv: %v; npm install ajv, and set NODE_PATH", err)
		return nil
	}
	schema := filepath.Join(b.TempDir(), "schema.json")
	if err := os.WriteFile(schema, must(json.Marshal(benchSchema(must(envelope.Schema(2))))), 0o600); err != nil {
		b.Fatal(err)
	}
	node := exec.Command("node", "testdata/ajv.js", schema, file, mode)
	in, out := must(node.StdinPipe()), bufio.NewReader(must(node.StdoutPipe()))
	if err := node.Start(); err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() {
		in.Close()
		node.Wait()
	})
	round := func() (each float64) {
		var found int
		fmt.Fprintln(in)
		if _, err := fmt.Fscanln(out, &each, &found); err != nil || found != valid {
			b.Fatalf("ajv finds %d events valid, want %d: %v", found, valid, err)
		}
		return each
	}
	for range warm {
		round()
	}
	return []runner{{"ajv", round}}
}

// ajvEvents is ajv on events that lie in memory.
func ajvEvents(b *testing.B, events [][]byte, valid int) []runner {
	file := filepath.Join(b.TempDir(), "events.ndjson")
	text := append(bytes.Join(slices.Repeat(events, 4), []byte("\n")), '\n')
	if err := os.WriteFile(file, text, 0o600); err != nil {
		b.Fatal(err)
	}
	return ajv(b, file, "single", 50, 4*valid)
}
