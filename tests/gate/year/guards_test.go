package year

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// The indexes of two fields of the consumed event.
const consumedField, removedField = 0, 1

const consumer = "invoicing"

const consumerContract = `apiVersion: evctl/v1
kind: Service
metadata: {name: %s, owner: "@finance"}
spec:
  consumes:
    - {topic: orders, events: {%q: [2]}, reads: [/%s]}
`

// declareConsumer writes a contract outside the repository, with the subject's name of the first day. No step edits the contract.
func (y year) declareConsumer() {
	p := y.project
	y.git("switch", "-qC", "change")
	y.write(p.filesWithRetyped(p.consumed, consumedField))
	subject := y.requireBreak(consumedField).Subject
	y.write(p.files())
	y.git("switch", "-q", "main")

	folder, config := filepath.Join(y.dir, "..", consumer), filepath.Join(y.dir, "evctl.yaml")
	contract := fmt.Appendf(nil, consumerContract, consumer, subject, p.consumed.versions[0][consumedField].name)
	y.must(os.Mkdir(folder, 0o755))
	y.must(os.WriteFile(filepath.Join(folder, "contract.yaml"), contract, 0o644))
	y.must(os.WriteFile(config, fmt.Appendf(y.read(config), "consumers: [../%s]\n", consumer), 0o644))
	y.commit("Declare a consumer")
}

var advisedEntry = regexp.MustCompile(`\{path: .*\}`)

// keepNames follows the advice for each subject that the work tree renames.
func (y year) keepNames() {
	config := filepath.Join(y.dir, "evctl.yaml")
	for _, f := range y.check().Findings {
		if f.isRename() {
			const key = "\nschemas:\n"
			entry := advisedEntry.FindString(f.Remedy)
			y.t.Logf("advised entry: %s", entry)
			y.must(os.WriteFile(config, []byte(strings.Replace(string(y.read(config)), key, key+"  - "+entry+"\n", 1)), 0o644))
		}
	}
}

// checkGuards requires that the consumed event still has its consumer and its past.
func (y year) checkGuards() {
	y.t.Helper()
	p := y.project
	y.write(p.filesWithRetyped(p.consumed, consumedField))
	if output, exitCode := y.run(y.binary, "accept", "--reason", "intended"); exitCode != 1 {
		y.t.Fatalf("evctl accept exits with %d for a break of the consumer's field:\n%s", exitCode, output)
	}
	if f := y.requireBreak(consumedField); !slices.Contains(f.Consumers, consumer) {
		y.t.Fatalf("the break of %s hits %v, want %s", f.Subject, f.Consumers, consumer)
	}
	y.git("clean", "-qfd", "evctl.accepted") // in Avro, the break has a second finding, which hits no consumer
	y.write(p.filesWithRetyped(p.consumed, removedField))
	y.requireBreak(removedField)
	y.write(p.files())
}

// requireBreak returns the finding that stops the work tree at a field of the consumed event.
func (y year) requireBreak(index int) finding {
	y.t.Helper()
	name := y.project.consumed.versions[0][index].name
	result := y.check()
	at := slices.IndexFunc(result.Findings, func(f finding) bool {
		return f.isOpenBreak() && strings.Contains(strings.Split(y.files[f.Location.File], "\n")[f.Location.Line-1], name)
	})
	if result.exitCode != 1 || at < 0 {
		y.t.Fatalf("another type for %s is not stopped as incompatible; exit code %d:\n%s", name, result.exitCode, result.text)
	}
	return result.Findings[at]
}
