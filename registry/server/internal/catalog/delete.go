package catalog

import (
	"context"
	"slices"
	"strings"

	"github.com/evctl/evctl/registry/server/internal/store"
)

// DeleteSubject soft-deletes the live versions of a subject or, with permanent, removes
// a subject whose versions are all soft-deleted. It returns the numbers of the versions.
func (c *Catalog) DeleteSubject(ctx context.Context, subject string, permanent bool) ([]int, error) {
	subject = Canonical(subject)
	return write(ctx, c, func(t *transaction) (numbers []int, _ error) {
		list := slices.Clone(t.versions[subject])
		switch live := newest(list, Live) != nil; {
		case len(list) == 0:
			return nil, subjectNotFound(subject)
		case !live && !permanent:
			return nil, Errorf(CodeSubjectDeleted, "Subject '%s' was soft deleted.Set permanent=true to delete permanently", subject)
		case live && permanent:
			return nil, Errorf(CodeSubjectNotDeleted, "Subject '%s' was not deleted first before being permanently deleted", subject)
		}
		list = slices.DeleteFunc(list, func(v *version) bool { return v.Deleted != permanent })
		for _, v := range list {
			numbers = append(numbers, v.number)
		}
		return numbers, t.delete(subject, list, permanent)
	})
}

// DeleteVersion soft-deletes a version or, with permanent, removes a soft-deleted one.
// It returns the number of the version.
func (c *Catalog) DeleteVersion(ctx context.Context, subject string, number int, permanent bool) (int, error) {
	subject = Canonical(subject)
	return write(ctx, c, func(t *transaction) (int, error) {
		v, err := t.find(subject, number, WithDeleted)
		if last := newest(t.versions[subject], WithDeleted); number == Latest && permanent && last != nil {
			v, err = last, nil
		}
		switch {
		case err != nil:
			return 0, err
		case v.Deleted && !permanent:
			return 0, Errorf(CodeVersionDeleted, "Subject '%s' Version %d was soft deleted.Set permanent=true to delete permanently", subject, v.number)
		case !v.Deleted && permanent:
			return 0, Errorf(CodeVersionNotDeleted, "Subject '%s' Version %d was not deleted first before being permanently deleted", subject, v.number)
		}
		return v.number, t.delete(subject, []*version{v}, permanent)
	})
}

// delete deletes versions of one subject. Its settings go with its last version.
func (t *transaction) delete(subject string, list []*version, permanent bool) error {
	if err := t.checkWritable(subject); err != nil {
		return err
	}
	if !permanent {
		for _, v := range list {
			deleted := *v
			deleted.Deleted = true
			t.set(v.record(), &deleted)
		}
		return t.checkUnreferenced(list, Live)
	}
	if err := t.remove(list); err != nil || t.versions[subject] != nil {
		return err
	}
	if t.configs[subject] != nil {
		t.set(configKey(subject), nil)
	}
	if t.modes[subject] != nil {
		t.set(modeKey(subject), nil)
	}
	return nil
}

// placeholder is the subject by which an import reserves an id. Once it is deleted, the id is
// given to no new schema, and a later import may still bring the id's own.
const placeholder = "evctl-import-placeholder"

// remove removes versions, and the content of the ids that no other version holds.
func (t *transaction) remove(list []*version) error {
	for _, v := range slices.Backward(list) {
		t.set(v.record(), nil)
		if key := v.idKey(); t.holders[key] == nil {
			spent := &Schema{Context: key.context, ID: key.id, digest: t.schemas[key].digest}
			if _, name := Split(v.subject); name == placeholder {
				spent.digest = ""
			}
			t.set(key.record(), spent)
		}
	}
	return t.checkUnreferenced(list, WithDeleted)
}

// checkUnreferenced runs after the deletion, so references among the deleted versions do not count.
func (s *state) checkUnreferenced(list []*version, referrers Show) error {
	for _, v := range list {
		if len(s.referring(v, referrers)) > 0 {
			return Errorf(CodeReferenced, "One or more references exist to the schema {magic=1,keytype=SCHEMA,subject=%s,version=%d}.", v.subject, v.number)
		}
	}
	return nil
}

// DeleteContext removes a context without versions from the list. Its id counter stays.
func (c *Catalog) DeleteContext(ctx context.Context, name string) error {
	name = "." + strings.TrimPrefix(strings.Trim(name, ":"), ".")
	_, err := write(ctx, c, func(t *transaction) (none struct{}, _ error) {
		if len(t.inScope(Qualify(name, ""))) > 0 {
			return none, Errorf(CodeContextNotEmpty, "The specified context '%s' is not empty.", name)
		}
		if record := t.contexts[name]; record != nil && !record.Deleted {
			t.set(contextKey(name), record.raised(0, true))
		}
		return none, nil
	})
	return err
}

func contextKey(name string) store.Key { return store.Key{Kind: kindContext, Name: name} }
