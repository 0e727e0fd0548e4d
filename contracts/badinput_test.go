package contracts_test

import (
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
)

// An input is a valid file of one format, and a rule that passes only if the file is read.
type input struct{ file, rule, text string }

const (
	retrySpec = "  clients: [{name: web, role: key_holder, retryHorizon: 1h, maxAttempts: 3}]\n  retries: {istio: [mesh.yaml]}\n"
	inputSpec = retrySpec + "  openapi: openapi.yaml\n  idempotency: {ttl: 72h}\n  metrics: {file: metrics.txt}\n" +
		"  publishes: [{topic: paid, via: outbox}]\n"
	postText  = "paths:\n  /pay:\n    post:\n      operationId: pay\n      parameters: [{name: Idempotency-Key, in: header, required: true}]\n"
	topicText = "{retention.ms: 604800000, min.insync.replicas: 2}"
)

func inputs() map[string]input {
	return map[string]input{
		"contract": {"a/contract.yaml", "", string(contract("a", inputSpec).Data)},
		"openapi":  {"a/openapi.yaml", "rfc/key-001", "openapi: 3.1.0\n" + postText},
		"swagger":  {"a/openapi.yaml", "rfc/key-001", "swagger: \"2.0\"\n" + postText},
		"mesh": {"a/mesh.yaml", "rfc/rty-001",
			"kind: VirtualService\nmetadata: {name: a}\nspec:\n  http:\n    - {retries: {attempts: 0}, route: [{destination: {host: a}}]}\n"},
		"metrics": {"a/metrics.txt", "rfc/obs-001", "# TYPE idempotency_replay_total counter\nidempotency_fingerprint_mismatch_total 0\n" +
			"idempotency_stuck_in_progress 0\nops_unknown_outcome_total{age_bucket=\"1h\"} 0\nidempotency_replay_total{endpoint=\"pay\",client=\"web\"} 0\n"},
		"topics": {"topics.yaml", "rfc/top-001", "topics:\n  paid: {partitions: 12, replicas: 3, topicConfiguration: " + topicText + "}\n"},
		"strimzi": {"topics.yaml", "rfc/top-001",
			"kind: KafkaTopic\nmetadata: {name: paid}\nspec:\n  partitions: 12\n  replicas: 3\n  config: " + topicText + "\n"},
		"replay": {"replay.json", "rfc/rpl-001",
			`{"source": {"topic": "paid"}, "target_topic": "replay.paid", "max_events_per_second": 1000, "honor_quarantine_list": true}` + "\n"},
	}
}

// unopened fails the test if a file of over 10 MB is read.
type unopened struct {
	fstest.MapFS
	t testing.TB
}

func (u unopened) ReadFile(name string) ([]byte, error) {
	if f := u.MapFS[name]; f != nil && len(f.Data) > 10<<20 {
		u.t.Errorf("%s was read, although its size is over the limit", name)
	}
	return fs.ReadFile(u.MapFS, name)
}

// checkWith checks two services, with one file replaced. It returns the faults of the
// files, and the worst outcome of each rule for service a.
func checkWith(t testing.TB, name string, text []byte) (faults []evctl.Finding, outcomes map[string]verdict.Outcome) {
	fsys := fstest.MapFS{"b/contract.yaml": contract("b", "  {}\n")}
	all := inputs()
	for _, format := range slices.Sorted(maps.Keys(all)) {
		fsys[all[format].file] = file(all[format].text)
	}
	fsys[name] = &fstest.MapFile{Data: text}
	o := contracts.Options{Globs: []string{"*/contract.yaml"}, Topics: "topics.yaml", Now: today}
	o.ReplayRequests = []string{"replay.json"}
	result, err := contracts.Check(t.Context(), unopened{fsys, t}, o)
	if err != nil {
		t.Fatal(err)
	}
	if len(result.Services) == 0 {
		t.Fatal("the other contract was not checked")
	}
	faults, outcomes = result.Invalid, map[string]verdict.Outcome{}
	if s := result.Services[0]; s.Name == "a" {
		faults = append(faults, s.Faults...)
		for _, outcome := range slices.Backward(verdict.Outcomes()) {
			for _, v := range s.Verdicts {
				if v.Outcome == outcome {
					outcomes[v.Rule] = outcome
				}
			}
		}
	}
	return faults, outcomes
}

// Each bad file is reported with its line, the rule that needs it has no result, and
// the rules of the other files pass.
func TestBadInput(t *testing.T) {
	bomb := "x-0: &a0 [a, a, a, a, a, a, a, a, a]\n"
	for i := 1; i < 12; i++ {
		bomb += fmt.Sprintf("x-%d: &a%[1]d [%s]\n", i, strings.Repeat(fmt.Sprintf("*a%d, ", i-1), 9))
	}
	constant := func(text string) func(string) string { return func(string) string { return text } }
	replace := func(pairs ...string) func(string) string { return strings.NewReplacer(pairs...).Replace }
	for _, test := range []struct {
		name    string
		edit    func(valid string) string
		message string // except for contracts and metrics, whose parsers know no templates or aliases
	}{
		{"empty", constant(""), ""},
		{"truncated", func(text string) string { return text[:strings.LastIndex(text, "}")] }, ""},
		{"another YAML dialect", constant("asyncapi: 3.0.0\nchannels: {paid: {address: paid}}\n"), ""},
		{"Terraform", constant("resource \"kafka_topic\" \"paid\" {\n  partitions = 12\n}\n"), ""},
		{"binary", constant("\x1f\x8b\x08\x00\x00\x00\x00\x00"), ""},
		{"Helm condition", func(text string) string { return "{{- if .Values.enabled }}\n" + text + "{{- end }}\n" }, "render the file"},
		{"Helm value", replace("72h", "{{ .Values.ttl }}", postText, "paths: {{ toJson .Values.paths }}\n", "attempts: 0", "attempts: {{ .Values.n }}",
			"progress 0", "progress {{ .Values.n }}", topicText, "{{ toJson .Values.config }}", ": 1000", ": {{ .Values.rate }}"), "render the file"},
		{"alias bomb", constant(bomb), "aliases expand"},
		{"deep", constant(strings.Repeat("[", 100_000)), ""},
		{"50 MB", constant(strings.Repeat("# comment\n", 5<<20)), "over the limit"},
	} {
		for format, in := range inputs() {
			t.Run(format+"/"+test.name, func(t *testing.T) {
				faults, outcomes := checkWith(t, in.file, []byte(test.edit(in.text)))
				reported := slices.ContainsFunc(faults, func(f evctl.Finding) bool {
					return f.Position.File == in.file && f.Position.Line > 0 &&
						(strings.Contains(f.Message, test.message) || format == "contract" || format == "metrics")
				})
				// A mesh file may hold any objects, so one without a route is inconclusive, not invalid.
				if !reported && !(format == "mesh" && test.message == "" && outcomes[in.rule] == verdict.Inconclusive) {
					t.Errorf("want an error with a line of %s and %q, got %v", in.file, test.message, faults)
				}
				if format == "contract" {
					return
				}
				for _, other := range inputs() {
					got := outcomes[other.rule]
					if other.rule == in.rule && got != verdict.Error && got != verdict.Inconclusive {
						t.Errorf("%s: got %s, want no result", in.rule, got)
					}
					needsOperations := in.rule == "rfc/key-001" && (other.rule == "rfc/rty-001" || other.rule == "rfc/obs-001")
					if other.rule != in.rule && other.rule != "" && !needsOperations && got != verdict.Pass {
						t.Errorf("%s: got %s, want a pass", other.rule, got)
					}
				}
			})
		}
	}
}

func TestSavedFormsGiveTheSameResult(t *testing.T) {
	for name, edit := range map[string]func(string) string{
		"clean":  strings.Clone,
		"BOM":    func(text string) string { return "\ufeff" + text },
		"CRLF":   strings.NewReplacer("\n", "\r\n").Replace,
		"CR":     strings.NewReplacer("\n", "\r").Replace,
		"UTF-16": func(text string) string { return "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00" },
		"floats": strings.NewReplacer("604800000", "6.048e+08", ": 1000", ": 1000.0").Replace,
	} {
		for format, in := range inputs() {
			faults, outcomes := checkWith(t, in.file, []byte(edit(in.text)))
			if len(faults) > 0 || in.rule != "" && outcomes[in.rule] != verdict.Pass {
				t.Errorf("%s, %s: got %s and %v, want a pass", format, name, outcomes[in.rule], faults)
			}
		}
	}
}

// FuzzInputs gives each reader, and the rules behind it, any text.
func FuzzInputs(f *testing.F) {
	all := inputs()
	formats := slices.Sorted(maps.Keys(all))
	for i, format := range formats {
		f.Add(uint8(i), []byte(all[format].text))
	}
	f.Fuzz(func(t *testing.T, format uint8, text []byte) {
		faults, _ := checkWith(t, all[formats[int(format)%len(formats)]].file, text)
		for _, fault := range faults {
			if fault.Position.File == "" || fault.Position.Line < 1 {
				t.Errorf("no file and line: %v", fault)
			}
		}
	})
}
