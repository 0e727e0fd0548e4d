package avro

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/wire"
	model "github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// A reading is a pair of schemas with records of the writer.
type reading struct {
	writer, reader string
	header         []byte // of a single object
	records        [][]byte
}

func drawReading(t *rapid.T) reading {
	var r reading
	r.writer, r.reader = draw(t)
	if rapid.Bool().Draw(t, "forward") {
		r.writer, r.reader = r.reader, r.writer
	}
	written, err := model.Parse(schema("1.avsc", r.writer))
	_, readerErr := model.Parse(schema("2.avsc", r.reader))
	if err != nil || readerErr != nil || r.writer == r.reader || hasInfinite(r.writer) || hasInfinite(r.reader) {
		t.Skip("no pair of schemas")
	}
	// Java ignores the aliases of fields in a record that has moved to another namespace.
	if both := r.writer + r.reader; strings.Contains(both, `"m.`) && strings.Contains(r.reader, `"aliases"`) {
		t.Skip("the specification allows more than Java")
	}
	r.header = binary.LittleEndian.AppendUint64([]byte{0xc3, 1}, wire.Fingerprint(written.Canonical()))
	for range 8 {
		if record, ok := (&writer{t: t}).write(nil, written.Root, 12); ok {
			r.records = append(r.records, record)
		}
	}
	if r.records == nil {
		t.Skip("no record")
	}
	return r
}

// askJava returns a line for each reading, with a digit for each record.
func askJava(t *testing.T, readings []reading) []string {
	cache, _ := os.UserCacheDir() // without one, nothing is found
	jars := cmp.Or(os.Getenv("EVCTL_TEST_AVRO"), filepath.Join(cache, "evctl-ci", "avro"))
	library, _ := filepath.Glob(filepath.Join(jars, "avro-*.jar"))
	if _, err := exec.LookPath("javac"); err != nil || library == nil {
		t.Skipf("needs a JDK, and the jars of Apache Avro in %s or EVCTL_TEST_AVRO; .ci/run installs them", jars)
	}
	var in, stderr bytes.Buffer
	for _, r := range readings {
		in.WriteString(r.writer + "\t" + r.reader)
		for _, record := range r.records {
			fmt.Fprintf(&in, "\t%x", record)
		}
		in.WriteString("\n")
	}
	java := exec.Command("java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", filepath.Join(jars, "*"), "testdata/java/Read.java")
	java.Stdin, java.Stderr = &in, &stderr
	out, err := java.Output()
	lines := strings.Fields(string(out))
	if err != nil {
		r := readings[min(len(lines), len(readings)-1)]
		t.Fatalf("%v\nwriter %s\nreader %s\n%.2000s", err, r.writer, r.reader, &stderr)
	}
	return lines
}

func TestReadersAgreeWithJava(t *testing.T) {
	t.Parallel()
	readings := make([]reading, 400)
	for seed := range readings {
		readings[seed] = rapid.Custom(drawReading).Example(seed)
	}
	verdicts := askJava(t, readings)
	binary := evctltest.Path(t)
	var mixed int // pairs that are compatible for some records only
	for seed, r := range readings {
		want := verdicts[seed]
		if want == "-" {
			continue
		}
		got := r.byLibrary(t)
		if strings.Contains(want, "0") && strings.Contains(want, "1") {
			if mixed++; mixed <= 8 {
				got["command"] = r.byCommand(t, binary)
			}
		}
		for form, digits := range got {
			if digits != want {
				t.Errorf("seed %d, %s: got %s, Java %s\nwriter %s\nreader %s\nrecords %x", seed, form, digits, want, r.writer, r.reader, r.records)
			}
		}
	}
	if t.Logf("%d pairs have readable and unreadable records", mixed); mixed < 30 {
		t.Error("the generator draws too few such pairs")
	}
}

func (r reading) files() fstest.MapFS {
	return fstest.MapFS{"events/a.b/1.avsc": {Data: []byte(r.writer)}, "events/a.b/2.avsc": {Data: []byte(r.reader)}}
}

func digit(valid bool) string {
	if valid {
		return "1"
	}
	return "0"
}

const eventAround = `{"event_id":"01938c1f-5a20-7d11-8c3e-000000000001","event_type":"a.b","schema_version":1,"aggregate_type":"a","aggregate_id":"1",` +
	`"aggregate_version":1,"occurred_at":"2026-03-01T09:30:00.125Z","producer":"p","correlation_id":"r","payload":"%s"}`

// byLibrary returns the verdicts for each form of the records.
func (r reading) byLibrary(t *testing.T) map[string]string {
	source, err := envelope.FromFS(r.files())
	if err != nil {
		t.Fatal(err)
	}
	v, err := envelope.NewValidator(t.Context(), source, envelope.Options{Topics: map[string]envelope.TopicOptions{"plain": {Plain: true}}})
	if err != nil {
		t.Fatal(err)
	}
	role := envelope.Reader(evctl.SchemaRef{Subject: "a.b", Version: 2})
	got := map[string]string{}
	for _, record := range r.records {
		event := fmt.Appendf(nil, eventAround, base64.StdEncoding.EncodeToString(record))
		got["envelope"] += digit(v.ValidateAs(role, event) == nil)
		got["plain"] += digit(v.ValidateKafkaRecord(role, "plain", nil, nil, r.framed(record)) == nil)
	}
	return got
}

func (r reading) framed(record []byte) []byte { return append(bytes.Clone(r.header), record...) }

// byCommand saves each record to a file of its own.
func (r reading) byCommand(t *testing.T, binary string) (digits string) {
	files := r.files()
	files["evctl.yaml"] = &fstest.MapFile{Data: []byte("version: 1\nregistry: {name: events, dir: .}\n")}
	args := []string{"validate", "--as", "reader", "--reader", "events/a.b@2", "--format", "json"}
	for i, record := range r.records {
		args = append(args, fmt.Sprintf("record%d.bin", i))
		files[args[len(args)-1]] = &fstest.MapFile{Data: r.framed(record)}
	}
	command := exec.Command(binary, args...)
	command.Dir = t.TempDir()
	if err := os.CopyFS(command.Dir, files); err != nil {
		t.Fatal(err)
	}
	out, err := command.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); !ok || exit.ExitCode() != 1 {
		t.Fatalf("want exit code 1, got %v\n%s", err, out)
	}
	var report struct{ Findings []json.RawMessage }
	if err := json.Unmarshal(out, &report); err != nil {
		t.Fatal(err)
	}
	for i := range r.records {
		names := func(f json.RawMessage) bool { return bytes.Contains(f, fmt.Appendf(nil, "record%d.bin", i)) }
		digits += digit(!slices.ContainsFunc(report.Findings, names))
	}
	return digits
}
