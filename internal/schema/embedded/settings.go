package embedded

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

const settingsName = "subject.yaml"

// settings are the keys of subject.yaml that change how a payload is validated. The gate
// checks the other keys, so that a new key does not stop an older producer.
type settings struct {
	message string
	policy  evctl.Policy
	pins    resolve.Pins
	retired []int
}

func readSettings(fsys fs.FS, file string) (s settings, err error) {
	if file == "" {
		return s, nil
	}
	text, err := resolve.ReadFile(fsys, file)
	if err != nil {
		return s, fmt.Errorf("%s: %w", file, err)
	}
	doc, err := yamldoc.Parse(file, text)
	if err != nil {
		return s, err
	}
	root := doc.Root()
	if root.Text() != "" || len(root.Items()) > 0 {
		return s, fmt.Errorf("%s: want a mapping, such as policy: strict", root.Position())
	}
	err = errors.Join(
		root.Get("message").Decode(&s.message),
		root.Get("policy").Decode(&s.policy),
		root.Get("references").Decode(&s.pins),
	)
	for _, entry := range root.Get("retired").Items() {
		var versions []int
		err = errors.Join(err, entry.Get("versions").Decode(&versions))
		s.retired = append(s.retired, versions...)
	}
	if err == nil && !slices.Contains([]evctl.Policy{"", evctl.Lenient, evctl.Strict}, s.policy) {
		err = fmt.Errorf("%s: unknown policy %q: want lenient or strict", doc.Position("policy"), s.policy)
	}
	return s, err
}
