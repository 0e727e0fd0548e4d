package inventory

import (
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/output"
	"github.com/evctl/evctl/internal/output/escape"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

func (o Options) isOneFolder(sources []string) bool {
	if len(sources) != 1 {
		return false
	}
	info, err := os.Stat(o.path(sources[0]))
	return err == nil && info.IsDir()
}

// writeEvidence writes the report that the team publishes for the fleet, if the options name a file.
func (s *source) writeEvidence() error {
	if s.EvidenceFile == "" {
		return nil
	}
	r := published.Report{Version: published.Version, Commit: s.commit, Time: s.Now.UTC().Truncate(time.Second), Config: s.config.File, JVM: s.jvm}
	r.Tests = map[string]*evidence.File{}
	files := s.testFiles()
	for _, name := range slices.Sorted(maps.Keys(files)) {
		test, err := s.readTest(files[name])
		if err == nil { // the check reports a damaged file
			published.Redact(test)
			r.Tests[name] = test
		} else if errors.Is(err, fs.ErrNotExist) {
			s.warn("%s does not exist, so %s lacks that test; run the test first", files[name], s.EvidenceFile)
		}
	}
	for _, service := range s.out.Services {
		if len(service.Operations) > 0 && files[service.Name+" probe"] == "" {
			s.warn("%s has no probe of %s, whose contract names no evidence file; %s", s.EvidenceFile, service.Name, evidence.HowToName)
		}
	}
	return writeJSON(s.path(s.EvidenceFile), r)
}

func (o Options) warn(format string, args ...any) {
	if o.Warnings != nil {
		escape.Linef(o.Warnings, "evctl: warning: "+format, args...)
	}
}

// evidenceOptions takes JVM lint from the published report in a fleet, and records the result elsewhere.
func (s *source) evidenceOptions() published.Options {
	if s.fleet != nil {
		return published.Options{GivenJVM: s.jvm, CapAge: true}
	}
	return published.Options{RecordJVM: func(result published.JVM) { s.jvm = &result }}
}

// testFiles returns the evidence files that the contracts name, by their names in a published report.
func (s *source) testFiles() map[string]string {
	files, _ := services.Files(s.config, s.files) // the check reports both errors
	declared, _, _ := contracts.Declared(s.files, files)
	named := map[string]string{}
	for _, c := range declared {
		add := func(test, file string) {
			if file != "" {
				named[c.Metadata.Name+" "+test] = path.Join(path.Dir(c.File), file)
			}
		}
		add("probe", c.Spec.Probe.Evidence)
		for _, consumer := range c.Spec.Consumes {
			add("full-replay "+consumer.FullReplayTest.Evidence, consumer.FullReplayTest.Evidence)
		}
	}
	return named
}

func (s *source) readTest(file string) (*evidence.File, error) {
	text, err := fs.ReadFile(s.files, file)
	if err != nil {
		return nil, err
	}
	return evidence.Parse(text)
}

func writeJSON(file string, value any) error {
	var text bytes.Buffer
	if err := output.JSON(&text, value); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return atomicfile.Failed(file, err)
	}
	return atomicfile.Write(file, text.Bytes(), 0o644)
}
