package adopt

import (
	"context"
	"fmt"

	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// Connect adds a Confluent-compatible registry to the planned configuration, and plans a
// subject.yaml for each subject that the registry has under another name. It returns what it
// found, one fact a line.
func (s *Survey) Connect(ctx context.Context, p *Plan, url string) ([]string, error) {
	if s.ConfigFile != "" {
		return nil, usage.Errorf("set registry.url or registry.glue there; evctl check --all then names the subject name strategy", "--registry: %s exists already", s.ConfigFile)
	}
	text, strategy, err := sources.Connect(ctx, s.Root, p.Files[0].Text, url)
	if err != nil {
		return nil, err
	}
	cfg, err := sources.ParseConfig(ctx, s.Root, p.Files[0].Path, text)
	if err != nil {
		return nil, err
	}
	found, err := publish.Locate(ctx, cfg)
	if err != nil {
		return nil, err
	}
	p.Files[0].Text = text
	for _, name := range found.Names {
		setting := fmt.Sprintf("remote-name: %q\n", name.Remote)
		why := "the registry has this schema as " + name.Remote
		if exists(s.absolute(name.File)) {
			p.Notes = append(p.Notes, Note{name.File, setting, why + ": set this key"})
		} else {
			p.Files = append(p.Files, File{name.File, setting, 0o644, why})
		}
	}
	return append([]string{strategy}, found.Lines...), nil
}
