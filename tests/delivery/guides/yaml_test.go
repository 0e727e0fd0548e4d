package guides

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/platform"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/server/users"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

const contractHead = "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: shop, owner: \"@shop\"}\n"

// A yaml block is one of evctl's files, or some keys of one. Each reader refuses unknown keys,
// so a block need not say which file it is. The paragraph above a file of another tool names it.
func TestYAMLIsRead(t *testing.T) {
	foreign := regexp.MustCompile(`pre-commit\.com|\.custom-gcl\.yml|\.golangci\.yml|Kubernetes pod|asyncapi\.yaml|\.gitlab-ci\.yml|workflows/evctl\.yml`)
	readers := []func(string) error{readConfig, readSubject, readContract, readExceptions, readCalendar, readUsers, readQuarantine, readFleet(t)}
	for _, p := range guides(t) {
		for _, b := range p.blocks {
			if b.kind != "yaml" && b.kind != "yml" || foreign.MatchString(b.above) || p.configures(b.file) {
				continue
			}
			var refusals []error
			for _, read := range readers {
				refusals = append(refusals, read(b.text))
			}
			if !slices.Contains(refusals, nil) {
				t.Errorf("%s:%d: the block is none of evctl's files:\n%v", p.name, b.line, errors.Join(refusals...))
			}
		}
	}
}

// configures reports whether the evctl.yaml of a page names a file, which the page's commands then read.
func (p page) configures(file string) bool {
	return file != "" && slices.ContainsFunc(p.blocks, func(b block) bool { return b.file == "evctl.yaml" && strings.Contains(b.text, ": "+file) })
}

func hasKey(text, key string) bool { return strings.Contains("\n"+text, "\n"+key+":") }

func readConfig(text string) error {
	if !hasKey(text, "version") {
		text += "version: 1\n"
	}
	c, err := config.Parse("evctl.yaml", []byte(text))
	if err != nil {
		return err
	}
	return c.ResolveRules(ci.Rules())
}

// readSubject reads the settings of a subject with three versions.
func readSubject(text string) error {
	files := fstest.MapFS{"schemas/events/a/subject.yaml": {Data: []byte(text)}}
	for version := 1; version <= 3; version++ {
		files[fmt.Sprintf("schemas/events/a/%d.json", version)] = &fstest.MapFile{Data: []byte("{}")}
	}
	registry, err := dir.Open(files, dir.Layout{Name: "events", Dir: "schemas"})
	if err != nil {
		return err
	}
	findings, err := registry.Findings(context.Background(), "a")
	for _, f := range findings {
		if f.Rule == rules.InvalidSettings.ID {
			err = errors.Join(err, fmt.Errorf("subject.yaml: %s", f.Message))
		}
	}
	return err
}

// readContract also takes the spec alone, or keys of it, which may refer to the store db.
func readContract(text string) error {
	if !hasKey(text, "spec") {
		if !hasKey(text, "stores") {
			text += "stores: {db: {engine: postgres}}\n"
		}
		text = "spec:\n  " + strings.ReplaceAll(text, "\n", "\n  ")
	}
	if !hasKey(text, "apiVersion") {
		text = contractHead + text
	}
	_, err := service.Parse("contract.yaml", []byte(text))
	return err
}

func readExceptions(text string) error {
	file, err := exceptions.Parse("evctl.exceptions.yaml", []byte(text), func(id string) (string, bool) {
		return id, slices.ContainsFunc(ci.Rules(), func(r evctl.Rule) bool { return r.ID == id })
	})
	if err == nil && len(file.Exceptions) != strings.Count(text, "- id:") { // Parse leaves such an entry out
		return errors.New("evctl.exceptions.yaml: an entry is invalid")
	}
	return err
}

func readCalendar(text string) error {
	_, err := exceptions.ParseCalendar("calendar.yaml", []byte(text))
	return err
}

// readUsers takes a hash that is cut short with ….
func readUsers(text string) error {
	text = regexp.MustCompile(`sha256:[0-9a-f]*…`).ReplaceAllString(text, "sha256:"+strings.Repeat("a", 64))
	_, err := users.Parse("users.yaml", []byte(text))
	return err
}

func readQuarantine(text string) error {
	_, err := quarantine.Parse("quarantine.yaml", []byte(text))
	return err
}

func readFleet(t *testing.T) func(string) error {
	folder := t.TempDir()
	return func(text string) error {
		if !hasKey(text, "repositories") {
			text += "repositories: [orders]\n"
		}
		if err := os.WriteFile(filepath.Join(folder, platform.ListFile), []byte(text), 0o600); err != nil {
			return err
		}
		_, err := platform.Members(folder)
		return err
	}
}
