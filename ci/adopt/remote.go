package adopt

import (
	"cmp"
	"context"
	"fmt"

	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// Connect adds a remote registry to the planned configuration, and plans a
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
	if cfg.Registry.URL == "" {
		p.Notes = append(p.Notes, s.awsSignIn(cfg.Registry.Glue.Region))
	}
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

// awsSignIn asks for the step without which no job reaches AWS Glue. Only the team knows the role.
func (s *Survey) awsSignIn(region string) Note {
	const why = "each job that runs evctl fails until it signs in to AWS; "
	if s.Host != "github" {
		return Note{"AWS Glue", "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY", why + "use your runner's role, or set the CI variables"}
	}
	step := fmt.Sprintf(`- uses: aws-actions/configure-aws-credentials@v5
  with: {role-to-assume: ROLE-ARN, aws-region: %s}`, cmp.Or(region, "REGION"))
	return Note{"AWS Glue", step, why + "give the job the permission id-token: write, and put this step before evctl's"}
}
