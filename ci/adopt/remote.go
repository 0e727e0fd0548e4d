package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/publish"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// Connect adds a remote registry to the planned or existing configuration, and sets remote-name
// for each subject that the registry has under another name. It returns what it found, one fact a line.
func (s *Survey) Connect(ctx context.Context, p *Plan, url string) ([]string, error) {
	address, err := sources.ParseAddress(url)
	if err != nil {
		return nil, err
	}
	var cfg *config.Config
	var strategy string
	err = s.planChange(p, cmp.Or(s.ConfigFile, "evctl.yaml"), "names the registry", func(f *File) (err error) {
		cfg, strategy, err = s.connectConfig(ctx, f, address)
		return err
	})
	if err != nil {
		return nil, err
	}
	found, err := publish.Locate(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if cfg.Registry.URL == "" {
		p.Notes = append(p.Notes, s.awsSignIn(cfg.Registry.Glue.Region))
	}
	for _, name := range found.Names {
		setName := func(f *File) error { return setKey(f, "remote-name", name.Remote) }
		if err := s.planChange(p, name.File, "the registry has this schema as "+name.Remote, setName); err != nil {
			return nil, err
		}
	}
	return append([]string{strategy}, found.Lines...), nil
}

// connectConfig sets the address and the subject name strategy in a configuration file.
// It returns the resulting configuration, and a line that names the strategy.
func (s *Survey) connectConfig(ctx context.Context, f *File, address sources.Address) (*config.Config, string, error) {
	cfg, err := sources.ParseConfig(ctx, s.Root, f.Path, f.Text)
	if err != nil {
		return nil, "", err
	}
	connected := cfg.Registry.Remote()
	if !connected {
		cfg, err = s.addRegistry(ctx, f, cfg, address.Registry())
	} else if current := sources.AddressOf(cfg.Registry); !address.Matches(current) {
		err = usage.Errorf("to move to another registry, change the address there, and run the command again", "%s: the registry %s is connected already", cfg.Position("registry"), current)
	}
	if err != nil {
		return nil, "", err
	}
	template, reason, err := sources.ChooseNaming(ctx, cfg, connected)
	if err != nil {
		return nil, "", err
	}
	cfg.Registry.SubjectName = template
	line := fmt.Sprintf("registry %s: subject names %s (%s)", sources.Host(cfg.Registry), cmp.Or(template, "{subject}"), reason)
	return cfg, line, setKey(f, "registry.subject-name", template)
}

// addRegistry writes a remote registry into the file of cfg, and returns the resulting configuration.
// An existing configuration with schemas gets no name and no folder for evctl registry pull: a name
// restricts the schema refs of events, and a folder ends the search for schemas.
func (s *Survey) addRegistry(ctx context.Context, f *File, cfg *config.Config, r config.Registry) (*config.Config, error) {
	isNew := s.ConfigFile == ""
	if !sources.HasLocal(ctx, cfg) || isNew && cfg.Registry.Dir == "" {
		r.Name, r.Dir = cmp.Or(cfg.Registry.Name, "events"), "schemas"
		if exists(s.absolute(r.Dir)) { // holds files of another layout
			r.Dir = "registry-schemas"
		}
	}
	for _, setting := range [][2]string{{"dir", r.Dir}, {"name", r.Name}, {"url", r.URL}, {"glue.region", r.Glue.Region}, {"glue.registry", r.Glue.Registry}} {
		if key, value := setting[0], setting[1]; value != "" {
			if err := setKey(f, "registry."+key, value); err != nil {
				return nil, err
			}
		}
	}
	return sources.ParseConfig(ctx, s.Root, f.Path, f.Text)
}

// planChange applies a change to a file that is planned already, is missing, or exists.
func (s *Survey) planChange(p *Plan, file, why string, change func(*File) error) error {
	for _, planned := range [][]File{p.Files, p.Edits} {
		if at := slices.IndexFunc(planned, func(f File) bool { return f.Path == file }); at >= 0 {
			return change(&planned[at])
		}
	}
	f, editable, list := File{Path: file, Mode: 0o644}, true, &p.Files
	if exists(s.absolute(file)) {
		f, editable = s.edited(file, func(text string) (string, bool) { return text, true })
		list = &p.Edits
	}
	if !editable || s.isOutside(file) {
		return usage.Errorf("want a UTF-8 file inside the repository, and no symbolic link", "--registry cannot edit %s", file)
	}
	before := f.Text
	if err := change(&f); err != nil || f.Text == before {
		return err
	}
	f.Why = why
	*list = append(*list, f)
	p.Notes = slices.DeleteFunc(p.Notes, func(n Note) bool { return n.Path == file && n.Add == "" })
	return nil
}

// awsSignIn asks for the step without which no job reaches AWS Glue. Only the team knows the role.
func (s *Survey) awsSignIn(region string) Note {
	const why = "each job that runs evctl fails until it signs in to AWS; "
	if s.Host != "github" {
		return Note{"AWS Glue", "AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY", why + "use your runner's role, or set the CI variables"}
	}
	step := fmt.Sprintf(`- uses: aws-actions/configure-aws-credentials@61815dcd50bd041e203e49132bacad1fd04d2708 # v5.1.1
  with: {role-to-assume: ROLE-ARN, aws-region: %s}`, cmp.Or(region, "REGION"))
	return Note{"AWS Glue", step, why + "give the job the permission id-token: write, and put this step before evctl's"}
}
