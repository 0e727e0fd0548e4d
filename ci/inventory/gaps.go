package inventory

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
)

// gaps returns the value of dashboard.Repository.Gaps.
func (s *source) gaps() map[string][]string {
	gaps := map[string][]string{}
	add := func(family, cause string) { gaps[family] = append(gaps[family], cause) }
	for _, f := range s.report.Findings {
		if family := gapFamily(f); family != "" {
			add(family, f.Position.String()+": "+f.Message)
		}
	}
	if s.lacksUpstream {
		add("upstream", "the fleet does not fetch upstream submodules")
	}
	if len(s.unread) > 0 {
		add("lint", "not analysed: "+strings.Join(text.Shorten(s.unread, "files"), ", "))
	}
	for _, subject := range s.out.Subjects {
		if subject.Mode == "NONE" {
			add("compat", subject.Name+" has the mode NONE")
		}
	}
	if s.config == nil {
		return gaps
	}
	for _, rule := range slices.Sorted(maps.Keys(s.config.Rules)) {
		family, _, _ := strings.Cut(rule, "/")
		if severity := s.config.Rules[rule]; family == "compat" && severity < evctl.Error || (isDualWrite(rule) || rule == "lint/incomplete") && severity < evctl.Warning {
			add(family, fmt.Sprintf("evctl.yaml sets %s to %s", rule, severity))
		}
	}
	for _, glob := range s.config.Exclude {
		if discover.TestFolder(glob+"/*") == "" && path.Base(glob) != discover.HelmSchema {
			add("compat", "evctl.yaml excludes "+glob)
		}
	}
	for _, glob := range slices.Concat(s.config.Lint.Exclude, s.config.Lint.JVM.Exclude) {
		add("lint", "evctl.yaml excludes "+glob)
	}
	if !slices.Contains(s.config.Lint.Packages, "./...") {
		add("lint", "lint.packages has only "+strings.Join(s.config.Lint.Packages, ", "))
	}
	return gaps
}

// gapFamily returns compat if a finding says that a break may be hidden, lint for a dual write, or "".
func gapFamily(f evctl.Finding) string {
	doubtsPublish := f.Rule == "lint/undecided" && (f.Path == "publish" || f.Path == "outbox" || isDualWrite(f.Path))
	switch {
	case doubtsPublish, f.Rule == "lint/incomplete", f.Rule == "lint/not-analysed":
		return "lint"
	case finding.BlockedFamily(f) == "compat", f.Rule == "registry/not-checked", f.Rule == "compat/undecided":
		return "compat"
	}
	return ""
}

// limits returns the value of listing.History.Limits.
func (s *source) limits() map[string][]string {
	limits := map[string][]string{}
	add := func(scope string, facts ...any) {
		limits[scope] = append(limits[scope], digest(s.Tool, s.config.Rules, facts))
	}
	for _, subject := range s.out.Subjects {
		if strings.HasSuffix(subject.Mode, "_ALL") { // in the other modes, the next version hides a break
			subject.Versions = 0
		}
		settings := s.settings[subject.Name]
		add("subject "+subject.Name, subject.Mode, subject.Versions, subject.Retired, settings.Policy, settings.Closed, s.config.Semantics, s.config.Published)
	}
	for _, service := range s.out.Services {
		for _, v := range service.Verdicts {
			if slices.Contains([]dashboard.Outcome{dashboard.Pass, dashboard.Warn, dashboard.Waived, dashboard.Fail}, v.Outcome) {
				add("rfc/" + strings.ToLower(v.Clause) + " " + service.Name)
			}
		}
	}
	for _, e := range s.report.Exemptions {
		add("exemptions", e.Covers)
	}
	for _, file := range s.unread {
		if path.Ext(file) == ".go" { // a source in another language has a finding if it uses a broker's client
			add("lint", file)
		}
	}
	if s.lacksUpstream {
		add("lint", "upstream")
	}
	searched, _ := gocode.Modules(s.files) // the check reports a folder that cannot be read
	modules, _ := discover.Glob(s.files, []string{"**/go.mod"})
	for _, file := range modules {
		if !slices.Contains(searched, path.Dir(file)) { // in a folder such as third_party
			add("lint", file)
		}
	}
	lint := s.config.Lint
	lint.Exclude = nil // Uncovered has each excluded file
	for _, family := range s.report.Families {
		add(family.Name, lint, family.State, s.jvm != nil, family.Counts["unanalysed-files"] > 0)
		for _, place := range family.Uncovered {
			add(fileScope(place.File), place.File, place.Message)
		}
	}
	for _, f := range s.report.Findings {
		switch {
		case f.Rule == "lint/undecided" && f.Path != "payload":
			add(fileScope(f.Position.File), f.ID())
		case gapFamily(f) == "lint": // any code may call the unread code
			add("lint", f.ID())
		case gapFamily(f) == "compat":
			add("subject "+f.Subject, f.ID())
		}
	}
	return limits
}

// fileScope omits the folder, so that a move into an excluded folder is no repair.
func fileScope(file string) string { return "file " + path.Base(file) }

func digest(facts ...any) string {
	text, _ := json.Marshal(facts) // plain data has no error
	return fmt.Sprintf("%.6x", sha256.Sum256(text))
}
