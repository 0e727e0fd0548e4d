package propose

import (
	"context"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/appconfig"
	"github.com/evctl/evctl/lint/jvm"
)

// readClasses returns the topics of the repository's fresh classes.
func (p *proposer) readClasses(ctx context.Context) []codefacts.Interaction {
	options := jvm.Options{Root: p.dir, Topics: true}
	if cfg, err := config.Load(p.dir, ""); err == nil {
		options.Classes, options.Jars, options.Skips = cfg.Lint.JVM.Classes, cfg.Lint.JVM.Jars, cfg.Lint.JVM.Excludes
	}
	result, err := jvm.Run(ctx, options)
	if err != nil {
		p.note(".", "the classes were not read, so topics may be missing: %v", err)
	}
	return codefacts.Open(result.Facts).Interactions
}

// addClasses adds the topics that the compiled code of a service names.
func (d *draft) addClasses() {
	for _, i := range d.compiled() {
		if !slices.Contains(d.builtBy(i.Position.File), d.root) {
			continue
		}
		list, direction := &d.Publishes, appconfig.Outgoing
		if i.Kind == codefacts.Consumes {
			list, direction = &d.Consumes, appconfig.Incoming
		}
		channel := appconfig.Channel{Direction: direction, Topic: i.Name, Group: i.Group, Profile: i.Profile, File: i.Position.File}
		*list = withEntry(*list, d.channelEntry(channel))
	}
}
