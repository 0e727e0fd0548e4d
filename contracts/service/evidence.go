package service

import (
	"cmp"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Report is what a tool says of the service's code in one run of a SARIF 2.1.0
// log (OASIS), for services in languages that evctl does not read.
type Report struct {
	File    string // relative to the repository's root
	Tool    string
	Looked  []string // rules that the tool declares and runs: without a result, it found nothing
	Results []Result

	// Outdated says why the absence of a result proves nothing; empty if it does. Results stand.
	Outdated   string
	Incomplete bool      // the run itself shows that it may lack results; Outdated says how
	Time       time.Time // of the run, or else of the file; zero if unknown
	Revisions  []string  // the commits that the run names
}

// A Result is what a tool found and nothing suppresses.
type Result struct {
	Rule     string
	Message  string
	Position evctl.Position // or that of the result in the log, if it names no file
}

// Reported returns what tools found under one of the rules' names, and whether
// any of them looked for it in the service as it is now.
func (s *Service) Reported(rules ...string) (found []Result, looked bool) {
	for _, r := range s.Reports {
		for _, rule := range rules {
			looked = looked || r.Outdated == "" && slices.Contains(r.Looked, rule)
		}
		for _, result := range r.Results {
			if slices.Contains(rules, result.Rule) {
				found = append(found, result)
			}
		}
	}
	return found, looked
}

func (s *Service) loadEvidence() error {
	for i, name := range s.Spec.Evidence {
		text, err := s.read(name, "spec", "evidence", i)
		if err != nil {
			return err
		}
		if text == nil {
			continue
		}
		doc, err := jsondoc.Parse(s.resolve(name), text)
		if err != nil {
			s.unreadable(err)
			continue
		}
		s.readSARIF(doc)
	}
	return nil
}

func (s *Service) readSARIF(doc *jsondoc.Document) {
	wrong := func(pointer, message string, args ...any) {
		at := doc.PositionOf(pointer)
		s.fault(Unreadable, at.File, at, message, args...)
	}
	version, runs := doc.Root.TextOf("version"), doc.Root.Get("runs")
	switch {
	case version != "2.1.0":
		wrong("/version", "not a SARIF 2.1.0 log: version is %q", version)
		return
	case runs == nil || runs.Kind != jsondoc.Array || len(runs.Items) == 0:
		wrong("/runs", "the SARIF log contains no runs")
		return
	}
	for _, run := range runs.Items {
		if failed(run) {
			at := doc.Position(run.Start, run.End)
			s.fault(Unreadable, at.File, at, "the analyzer did not finish: executionSuccessful is false")
			continue
		}
		s.Reports = append(s.Reports, s.report(doc, run))
	}
}

func failed(run *jsondoc.Node) bool {
	return slices.ContainsFunc(run.ItemsOf("invocations"), func(i *jsondoc.Node) bool { return isFalse(i.Get("executionSuccessful")) })
}

func (s *Service) report(doc *jsondoc.Document, run *jsondoc.Node) Report {
	gap := gapOf(run)
	r := Report{File: doc.File, Tool: run.Get("tool").Get("driver").TextOf("name"), Looked: enabledRules(run), Outdated: gap, Incomplete: gap != ""}
	for _, invocation := range run.ItemsOf("invocations") {
		if at, err := time.Parse(time.RFC3339, cmp.Or(invocation.TextOf("endTimeUtc"), invocation.TextOf("startTimeUtc"))); err == nil && at.After(r.Time) {
			r.Time = at
		}
	}
	for _, source := range run.ItemsOf("versionControlProvenance") {
		if revision := source.TextOf("revisionId"); revision != "" {
			r.Revisions = append(r.Revisions, revision)
		}
	}
	for _, result := range run.ItemsOf("results") {
		kind, level := result.TextOf("kind"), result.TextOf("level")
		if kind != "" && kind != "fail" || level == "none" || isSuppressed(result) || result.TextOf("baselineState") == "absent" {
			continue
		}
		r.Results = append(r.Results, Result{Rule: ruleOf(run, result), Message: messageOf(result), Position: s.place(doc, result)})
	}
	return r
}

// place returns where a result is: files of tools are relative to the folder of
// the contract unless they name the root of the repository as their base.
func (s *Service) place(doc *jsondoc.Document, result *jsondoc.Node) evctl.Position {
	for _, location := range result.ItemsOf("locations") {
		physical := location.Get("physicalLocation")
		artifact, region := physical.Get("artifactLocation"), physical.Get("region")
		uri, err := url.Parse(artifact.TextOf("uri"))
		if err != nil || uri.Path == "" || uri.Scheme != "" {
			continue
		}
		file := path.Join(path.Dir(s.File), uri.Path)
		if artifact.TextOf("uriBaseId") == "%SRCROOT%" {
			file = path.Clean(uri.Path)
		}
		if !fs.ValidPath(file) {
			continue
		}
		return evctl.Position{File: file, Line: max(integer(region, "startLine"), 0), Column: max(integer(region, "startColumn"), 0)}
	}
	return doc.Position(result.Start, result.End)
}
