package evidence_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/rfc/evidence"
)

func TestState(t *testing.T) {
	state := func(name, text string) evidence.State {
		fsys := fstest.MapFS{}
		for _, name := range strings.Fields("package-lock.json pay/deploy/contract.yaml pay/main.py pay/other/contract.yaml api/pay.yaml libs/money/m.py " +
			"libs/dedupe/pom.xml libs/unused/pom.xml") {
			fsys[name] = &fstest.MapFile{Data: []byte("a\n")}
		}
		for name, text := range map[string]string{
			"pay/requirements.txt":   "-e ../libs/money\nacme-dedupe",
			"pay/build.gradle":       "implementation(projects.keyStore, 'acme:outbox', '@acme/retry')",
			"pay/Dockerfile":         "COPY --chown=app common/*.py main.py /app/\nCOPY --from=first ledger /\nCOPY tests /tests",
			"pay/tests/a.py":         "a",
			"common/a.py":            "a",
			"libs/key-store/pom.xml": "a",
			"libs/jvm/pom.xml":       "<parent><artifactId>root</artifactId></parent><artifactId>outbox</artifactId>",
			"libs/js/package.json":   `{"name": "@acme/retry"}`,
		} {
			fsys[name] = &fstest.MapFile{Data: []byte(text)}
		}
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
		s, err := evidence.Tree{FS: fsys}.State("pay/deploy", []string{"../../api/pay.yaml"})
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	base := state("README.md", "x")
	for _, test := range []struct{ name, text, changed string }{
		{"pay/main.py", "b", "../main.py"},
		{"pay/deploy/contract.yaml", "b", "contract.yaml"},
		{"pay/src/main/resources/application.properties", "b", "../src"},
		{"pay/.env", "b", "../.env"},
		{"pay/web/Dockerfile", "b", "../web"},
		{"pay/app/coverage/rates.unknown", "b", "../app"},
		{"pay/app/test/mode.py", "b", "../app"},
		{"pay/lib/keys.jar", "PK\x00", "../lib"},
		{"pay/metrics.py", "# HELP wanted", "../metrics.py"},
		{"pay/appsettings.json", `{"runs": 3}`, "../appsettings.json"},
		{"pay/jobs.json", `{"version": "2.1.0", "runs":[{"at": 3}]}`, "../jobs.json"},
		{"pay/tools.json", `{"lint": {"tool": "evctl"}}`, "../tools.json"},
		{"pay/Procfile", "# TYPE of process\nweb: python\n", "../Procfile"},
		{"pay/requirements.txt", "-e ../libs/money\nacme-dedupe==2", "../requirements.txt"},
		{"package-lock.json", "b", "../../package-lock.json"},
		{"libs/money/m.py", "b", "../../libs"},
		{"libs/dedupe/Keys.java", "b", "../../libs"},
		{"api/pay.yaml", "b", "../../api"},
		{"libs/key-store/Keys.java", "b", "../../libs"},
		{"libs/jvm/Outbox.java", "b", "../../libs"},
		{"libs/js/index.js", "b", "../../libs"},
		{"common/db.py", "b", "../../common"},
		{"gradle/libs.versions.toml", "b", "../../gradle"},
		{"buildSrc/src/main/kotlin/Versions.kt", "b", "../../buildSrc"},
		{"compose.yaml", "b", "../../compose.yaml"},
		{"k8s/overlays/prod/pay/env.yaml", "b", "../../k8s"},
		{"config/pay.yaml", "b", "../../config"},

		{"pay/main.py", "\ufeffa\r\n", ""},
		{"api/ledger.yaml", "b", ""},
		{"k8s/overlays/prod/ledger/env.yaml", "b", ""},
		{"schemas/events/pay.done/1.json", "b", ""},
		{"tests/pay/helpers.py", "b", ""},
		{"evctl.baseline.yaml", "b", ""},
		{"libs/unused/Keys.java", "b", ""},
		{"ledger/main.py", "b", ""},
		{"pay/other/main.py", "b", ""},
		{"pay/tests/helpers.py", "b", ""},
		{"pay/src/test/java/PayTest.java", "b", ""},
		{"pay/main_test.go", "b", ""},
		{"pay/README.md", "b", ""},
		{"pay/evctl.exceptions.yaml", "b", ""},
		{"pay/pay", "\x7fELF\x00", ""},
		{"pay/redirected.json", "", ""},
		{"pay/replay.json", valid, ""},
		{"pay/run.json", `{"version": 1, "tool": "evctl 1.0"}`, ""},
		{"pay/scan.json", `{"version": "2.1.0", "runs": [{"tool": {"driver": {}}}]}`, ""},
		{"pay/evctl-codequality.json", "[]", ""},
		{"pay/scrape.txt", "# HELP up\nup{a=\"b\"} 1\nall 2.5\n", ""},
	} {
		if got := strings.Join(base.Changes(state(test.name, test.text)), " "); got != test.changed {
			t.Errorf("%s changes %q, want %q", test.name, got, test.changed)
		}
	}
}

func TestWhatEndsAPassAndWhatCorrects(t *testing.T) {
	const narrow, dockerfile, tsconfig = "COPY . .\nRUN go build -o pay", "services/pay/Dockerfile", "services/pay/tsconfig.json"
	for _, test := range []struct {
		file, text, changed string
		ends, corrects      bool
	}{
		{dockerfile, narrow, "services/pay/main.py", true, true},
		{dockerfile, narrow, "Makefile", true, false},
		{dockerfile, narrow, "gradle/libs.versions.toml", true, false},
		{dockerfile, narrow, "load/pay.js", true, false},
		{dockerfile, narrow, "deploy/values-pay.yaml", true, false},
		{dockerfile, narrow, "deploy/values-payroll.yaml", false, false},
		{dockerfile, narrow, "common/db/a.ts", false, false},
		{dockerfile, "COPY common /common", "common/db/a.ts", true, true},
		{dockerfile, "COPY . .\nWORKDIR /app/services/pay", "common/db/a.ts", true, false},
		{dockerfile, "COPY ./ /app\nCOPY services/pay/main.py /", "common/db/a.ts", true, false},
		{dockerfile, "COPY . .\nWORKDIR /app/services/pay", "services/ledger/main.py", false, false},
		{dockerfile, "COPY . .\nCMD python pay/main.py", "services/common/a.py", true, false},
		{dockerfile, "COPY . .\nCMD python payroll/main.py", "services/common/a.py", false, false},
		{dockerfile, "COPY * .\nCMD python -m services.pay.main", "common/db/a.ts", true, false},
		{tsconfig, `{"extends": "../../tsconfig.json", "include": ["common/**/*"]}`, "common/db/a.ts", false, false},
		{tsconfig, `{"baseUrl": ".", "paths": {"@db": ["common/db/index.ts"]}}`, "common/db/a.ts", false, false},
		{tsconfig, `{"extends": "../../tsconfig.json", "paths": {"@db": ["common/db/index.ts"]}}`, "common/db/a.ts", true, true},
		{tsconfig, `{"paths": {"@db/*": ["../../common/db/*"]}}`, "common/db/a.ts", true, true},
		{tsconfig, `{"baseUrl": "../..", "paths": {"@db": ["common/db/index.ts"]}}`, "common/db/a.ts", true, true},
		{tsconfig, `{"references": [{"path": "../../common"}]}`, "common/db/a.ts", true, true},
		{tsconfig, `{"extends": "../../tsconfig.json", "include": ["src/**/*"]}`, "common/db/a.ts", false, false},
		{"tsconfig.base.json", `{"paths": {"@db": ["common/db/index.ts"]}}`, "common/db/a.ts", true, false},
		{"tsconfig.json", `{"references": [{"path": "./services/ledger"}]}`, "services/ledger/main.py", false, false},
	} {
		read := func(text string) (state, substance evidence.State) {
			fsys := fstest.MapFS{test.file: {Data: []byte(test.text)}}
			for name := range strings.FieldsSeq("services/pay/contract.yaml services/pay/main.py services/ledger/contract.yaml common/db/index.ts") {
				fsys[name] = &fstest.MapFile{Data: []byte("a")}
			}
			fsys[test.changed] = &fstest.MapFile{Data: []byte(text)}
			state, err1 := evidence.Tree{FS: fsys}.State("services/pay", nil)
			substance, err2 := evidence.Tree{FS: fsys}.Substance("services/pay", nil)
			if err1 != nil || err2 != nil {
				t.Fatal(err1, err2)
			}
			return state, substance
		}
		state, substance := read("a")
		newState, newSubstance := read("b")
		if ends, corrects := len(state.Changes(newState)) > 0, len(substance.Changes(newSubstance)) > 0; ends != test.ends || corrects != test.corrects {
			t.Errorf("%s with %q: ends a pass: %t, corrects a failure: %t", test.changed, test.text, ends, corrects)
		}
	}
}

func TestWriteKeepsAFailureUntilAPass(t *testing.T) {
	dir := t.TempDir()
	name := filepath.Join(dir, "probe.json")
	if err := os.WriteFile(filepath.Join(dir, "main.py"), []byte("a"), 0o644); err != nil {
		t.Fatal(err)
	}
	for i, run := range []struct {
		item          string
		outcome, want evidence.Outcome
	}{
		{"pay", evidence.Fail, evidence.Fail},
		{"pay", evidence.Inconclusive, evidence.Fail},
		{"refund", evidence.Pass, evidence.Fail},
		{"pay", evidence.Pass, evidence.Pass},
		{"pay", evidence.Inconclusive, evidence.Inconclusive},
	} {
		if err := evidence.Write(t.Context(), name, dir, evidence.File{Kind: evidence.Probe, Results: []evidence.Result{{Clause: "REC-004", Item: run.item, Outcome: run.outcome}}}); err != nil {
			t.Fatal(err)
		}
		text, _ := os.ReadFile(name)
		f, err := evidence.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if worst := f.Worst("REC-004", "pay"); worst < 0 || f.Results[worst].Outcome != run.want {
			t.Fatalf("run %d: want %s for pay:\n%s", i, run.want, text)
		}
	}
	for _, f := range []evidence.File{{Results: []evidence.Result{{Clause: "REC-004", Item: "old", Outcome: evidence.Fail}}}, {Results: []evidence.Result{}, Gone: func(item string) bool { return item == "old" }}} {
		f.Kind = evidence.Probe
		if err := evidence.Write(t.Context(), name, dir, f); err != nil {
			t.Fatal(err)
		}
	}
	if text, _ := os.ReadFile(name); strings.Contains(string(text), `"old"`) {
		t.Errorf("the failure of an operation that is gone is kept:\n%s", text)
	}
	for _, f := range []evidence.File{
		{Results: []evidence.Result{{Clause: "REC-004", Item: "create", Outcome: evidence.Fail}}},
		{Results: []evidence.Result{{Clause: "REC-004", Item: "POST /a", Outcome: evidence.Pass}}, Sharers: map[string][]string{"create": {"POST /a", "POST /b"}}},
	} {
		f.Kind = evidence.Probe
		if err := evidence.Write(t.Context(), name, dir, f); err != nil {
			t.Fatal(err)
		}
	}
	text, _ := os.ReadFile(name)
	if f, err := evidence.Parse(text); err != nil || f.Worst("REC-004", "POST /b") < 0 || f.Results[f.Worst("REC-004", "POST /a")].Outcome != evidence.Pass {
		t.Errorf("want the failure of a common id only for the operation that has not passed:\n%s", text)
	}
}
