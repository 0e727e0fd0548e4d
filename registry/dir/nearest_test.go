package dir

import (
	"fmt"
	"path"
	"testing"
)

// Release folders are copies of each other, and declare the same names.
func TestAReferenceFindsTheFileBesideIt(t *testing.T) {
	const jsonOrder = `{"$id":"https://example.com/order.json","maxLength":%d}`
	for name, test := range map[string]struct{ ending, event, order string }{
		"relative": {ending: ".json", event: `{"$id":"https://example.com/event.json","$ref":"order.json"}`, order: jsonOrder},
		"absolute": {ending: ".json", event: `{"$ref":"https://example.com/order.json"}`, order: jsonOrder},
		"avro": {ending: ".avsc", event: `{"type":"record","name":"Event","fields":[{"name":"order","type":"Order"}]}`,
			order: `{"type":"fixed","name":"Order","size":%d}`},
	} {
		t.Run(name, func(t *testing.T) {
			var pairs []string
			for i, folder := range []string{"v1", "v2", "v2/draft"} {
				pairs = append(pairs, folder+"/event"+test.ending, test.event, folder+"/order"+test.ending, fmt.Sprintf(test.order, i+1))
			}
			r := open(t, files(pairs...), Layout{Patterns: []Pattern{
				{Path: "v{version}/{subject}" + test.ending},
				{Path: "v2/draft/{subject}" + test.ending, Subject: "draft.{subject}"},
			}})
			var got []string
			for _, subject := range []string{"event", "draft.event"} {
				versions, err := r.Versions(t.Context(), subject)
				if err != nil {
					t.Fatal(err)
				}
				for _, v := range versions {
					for _, target := range v.Refs {
						got = append(got, path.Dir(target.File))
					}
				}
			}
			same(t, "folders of the targets", got, []string{"v1", "v2", "v2/draft"})
			if findings, err := r.Findings(t.Context()); len(findings) > 0 || err != nil {
				t.Errorf("got %v, %v", findings, err)
			}
		})
	}
}
