package sources

import (
	"context"
	"os"
	"path/filepath"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/eventdoc"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// SplitMessage splits FILE#MESSAGE, unless a file has the whole name.
func SplitMessage(workDir, name string) (file, message string) {
	at := strings.LastIndexByte(name, '#')
	whole := name
	if !filepath.IsAbs(name) {
		whole = filepath.Join(workDir, name)
	}
	if _, err := os.Stat(whole); at < 0 || err == nil || discover.Stem(name[:at]) == name[:at] {
		return name, ""
	}
	return name[:at], name[at+1:]
}

// A Document is an AsyncAPI or EventBridge file as a registry of its messages, which are read.
type Document struct {
	*dir.Registry
	File string
}

// OpenDocument reads a file, named as for [Resolve]. It returns nil if the name is not
// that of a whole document of messages.
func OpenDocument(ctx context.Context, cfg *config.Config, workDir, name string) (d *Document, err error) {
	if _, message := SplitMessage(workDir, name); message != "" || !NamesFile(workDir, name) {
		return nil, nil
	}
	err = atFile(ctx, cfg, workDir, name, func(at place) (err error) {
		if at.isDocument() {
			d, err = at.document(ctx)
		}
		return err
	})
	return d, err
}

func (at place) isDocument() bool {
	return discover.KindOf(at.file, discover.Read(at.files, at.file)).HasMessages()
}

func (at place) document(ctx context.Context) (*Document, error) {
	layout := dir.Layout{Patterns: []dir.Pattern{{Path: config.Literal(at.file)}}}
	if at.config != nil {
		layout.ImportRoots = at.config.ImportRoots
		layout.AllMessages = Layout(at.config).AllMessages
		layout.External = at.config.External
	}
	registry, err := dir.Open(at.files, layout)
	if err == nil {
		_, err = registry.Findings(ctx) // reads every subject while the files are open
	}
	return &Document{registry, at.file}, err
}

// message loads one message of a document; without a name, the only one.
func (at place) message(ctx context.Context, name string) (*evctl.Schema, error) {
	d, err := at.document(ctx)
	if err != nil {
		return nil, err
	}
	names := d.Subjects()
	if name == "" && (len(names) == 1 || len(names) == 2 && names[1] == names[0]+eventdoc.HeadersSuffix) {
		name = names[0]
	}
	if schema, err := d.Get(ctx, evctl.SchemaRef{Subject: name}); err == nil {
		schema.Version = 0
		return schema, nil
	}
	for _, f := range d.Unchecked(nil, nil) {
		if f.Subject == name && name != "" || f.Key == at.file+"#"+name || len(names) == 0 {
			return nil, usage.Errorf(f.Remedy, "%s: %s", f.Position, f.Message)
		}
	}
	if len(names) == 0 {
		return nil, usage.Errorf("want a document that sends a message", "%s has no message", at.file)
	}
	hint := "add #NAME to the file: " + strings.Join(text.Shorten(names, "messages"), ", ")
	if name == "" {
		return nil, usage.Errorf(hint, "%s has several messages", at.file)
	}
	return nil, usage.Errorf(hint, "%s has no message %q", at.file, name)
}
