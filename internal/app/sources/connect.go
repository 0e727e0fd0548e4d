package sources

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/registry/dir"
)

// Connect adds a Confluent-compatible registry to a configuration that evctl init is
// about to write, with the subject name strategy in use. It also returns what it found.
func Connect(ctx context.Context, root, text, url string) (connected, found string, err error) {
	with := func(keys string) string {
		offer := regexp.MustCompile(`(?m)^(# registry: |  # url: ).*\n`).FindStringIndex(text)
		if text[offer[0]] == '#' {
			keys = "registry:\n  name: events\n  dir: " + pullFolder(root) + "   # evctl registry pull writes below this folder\n" + keys
		}
		return text[:offer[0]] + keys + text[offer[1]:]
	}
	keys := fmt.Sprintf("  url: %q\n", url)
	cfg, err := ParseConfig(ctx, root, "evctl.yaml", with(keys))
	if err != nil {
		return "", "", usage.Wrap(err, "want --registry with an http or https address, without credentials")
	}
	remote, err := OpenRemote(cfg.Registry)
	if remote == nil || err != nil {
		return "", "", usage.Wrap(cmp.Or(err, errors.New("--registry names no address")), "want an http or https address")
	}
	listed, err := remote.RemoteSubjects(ctx)
	if err != nil {
		return "", "", err
	}
	local, err := dir.Open(WorkTree(ctx, cfg), Layout(cfg))
	if err != nil {
		return "", "", err
	}
	template, how := DetectNaming(local, listed), "detected"
	if template == "" {
		template, how = "{subject}-value", "the serializers' default"
	}
	found = fmt.Sprintf("registry %s: subject names %s (%s)", Host(cfg.Registry), template, how)
	return with(keys + fmt.Sprintf("  subject-name: %q\n", template)), found, nil
}

// pullFolder returns a folder for the embedded layout that holds no files of another layout.
func pullFolder(root string) string {
	if _, err := os.Lstat(filepath.Join(root, "schemas")); err == nil {
		return "registry-schemas"
	}
	return "schemas"
}
