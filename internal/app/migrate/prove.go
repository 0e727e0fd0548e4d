package migrate

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// live returns the keys of the versions that are not deleted, sorted.
func (s *snapshot) live() []key {
	return slices.DeleteFunc(s.keys(), func(k key) bool { return s.versions[k].deleted })
}

// prove looks every live version up as its producer would, and lists those whose id would change.
// Where the target answers with another id, the source may do so too, and is asked.
func prove(ctx context.Context, source, target client, want *snapshot, progress Progress) (changed []string, _ error) {
	keys := want.live()
	for i, k := range keys {
		v, listed := *want.versions[k], len(changed)
		v.Metadata = compact(unnumbered(v.Metadata))
		forms, err := formsOf(ctx, target, want, k, v.content)
		if err != nil {
			return nil, err
		}
		for n, form := range forms {
			var ours, theirs struct{ ID int }
			path := subjectPath(k.subject) + form.query
			err := target.call(ctx, http.MethodPost, path, form.content, &ours)
			reason, refused := refusal(err)
			if err != nil && !refused {
				return nil, err
			}
			if ours.ID == v.ID {
				continue
			}
			err = source.call(ctx, http.MethodPost, path, form.content, &theirs)
			if e, ok := errors.AsType[*statusError](err); ok && e.Code == codeNoSchema && n > 0 || err == nil && theirs.ID > 0 && theirs == ours {
				continue // the source has no such producer, or agrees
			}
			if !refused {
				reason = fmt.Sprintf("id %d", ours.ID)
			}
			changed = append(changed, fmt.Sprintf("%s has id %d, but %s would get: %s", k, v.ID, form.producer, reason))
			break
		}
		// The source may have printed the text anew, so a producer's text may differ from it.
		v.Text += " "
		err = target.call(ctx, http.MethodPost, subjectPath(k.subject), v.content, nil)
		if reason, refused := refusal(err); refused && len(changed) == listed {
			changed = append(changed, fmt.Sprintf("%s keeps its id only for a producer that sends exactly the source's text: %s", k, reason))
		} else if err != nil && !refused {
			return nil, err
		}
		progress("looking versions up", i+1, len(keys))
	}
	return changed, nil
}

// A form is the look-up of one kind of producer.
type form struct {
	producer, query string
	content         content
}

// formsOf returns the look-ups of a version, the plain one first. It notes a text whose message
// indexes depend on the client: the source may have made it of texts that cannot be known.
func formsOf(ctx context.Context, target client, want *snapshot, k key, c content) ([]form, error) {
	forms := []form{{"a producer", "", c}, {"a producer that normalizes", "?normalize=true", c}}
	if c.Type != "PROTOBUF" {
		return forms, nil
	}
	if indexes := protobuf.ReadIndexes([]byte(c.Text)); indexes.Declared == indexes.Compiled {
		return forms, nil
	}
	want.notef("%s has a nested message after a map, so a producer that sends another text or a descriptor may get another id", k)
	var descriptor content
	err := target.get(ctx, k.path()+"?format=serialized", &descriptor)
	if _, invalid := refusal(err); invalid {
		return forms, nil
	}
	c.Text = descriptor.Text
	return append(forms, form{"a producer that counts the entries of maps", "", c}), err
}

// codeNoSchema is the error code of a look-up that the subject has no version for.
const codeNoSchema = 40403

// needProfile notes the subjects with a change that only the profile for generated schemas accepts.
// It compares each live version with the one before it, and the latest as a registration would be.
func needProfile(ctx context.Context, target client, want *snapshot, progress Progress) error {
	keys, needs := want.live(), map[string]bool{}
	for i, k := range keys {
		progress("comparing versions", i+1, len(keys))
		if i == 0 || keys[i-1].subject != k.subject || needs[k.subject] {
			continue
		}
		paths := []string{keys[i-1].path()}
		if i+1 == len(keys) || keys[i+1].subject != k.subject {
			paths = append(paths, subjectPath(k.subject)+"/versions")
		}
		passes := func(path string) (bool, error) {
			var verdict struct {
				Compatible bool `json:"is_compatible"`
			}
			err := target.call(ctx, http.MethodPost, "/compatibility"+path, want.versions[k].content, &verdict)
			if _, invalid := refusal(err); invalid {
				err = nil
			}
			return verdict.Compatible, err
		}
		for _, path := range paths {
			ok, err := passes(path)
			if err == nil && !ok {
				needs[k.subject], err = passes(path + "?profile=" + string(evctl.Generated))
			}
			if err != nil {
				return err
			}
			if needs[k.subject] {
				want.notef(`%s needs the profile generated, without which version %d would be refused: PUT %s {"profile": "generated"}`,
					k.subject, k.number, scopePath("config", k.subject))
				break
			}
		}
	}
	return nil
}
