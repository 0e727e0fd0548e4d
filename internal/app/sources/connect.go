package sources

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/evctl/evctl/registry/dir"
)

// Connect adds the registry at an [Address] to a configuration that evctl init is
// about to write, with the subject name strategy in use. It also returns what it found.
func Connect(ctx context.Context, root, text, at string) (connected, found string, err error) {
	address, err := ParseAddress(at)
	if err != nil {
		return "", "", err
	}
	with := func(keys string) string {
		offer := regexp.MustCompile(`(?m)^(# registry: |  # url: ).*\n`).FindStringIndex(text)
		if text[offer[0]] == '#' {
			keys = "registry:\n  name: events\n  dir: " + pullFolder(root) + "   # evctl registry pull writes below this folder\n" + keys
		}
		return text[:offer[0]] + keys + text[offer[1]:]
	}
	keys := address.keys()
	cfg, err := ParseConfig(ctx, root, "evctl.yaml", with(keys))
	if err != nil {
		return "", "", err
	}
	remote, err := OpenRemote(cfg.Registry)
	if err != nil {
		return "", "", err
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
		template, how = "{subject}"+topicSuffix(cfg.Registry), "the serializers' default"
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
