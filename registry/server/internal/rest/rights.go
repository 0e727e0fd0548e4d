package rest

import (
	"slices"

	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

const codeForbidden = 40301

func (r *request) mayRead(subject string) bool { return access.Allowed(r.ctx, access.Read, subject) }

// require refuses a caller without the right on a subject, a context or, if empty, the registry.
func (r *request) require(right access.Right, scope string) error {
	if access.Allowed(r.ctx, right, scope) {
		return nil
	}
	if scope == "" {
		return catalog.Errorf(codeForbidden, "The %s right on all subjects is required", right)
	}
	return catalog.Errorf(codeForbidden, "The %s right on '%s' is required", right, scope)
}

// readableEntries drops the versions that the caller may not read.
func (r *request) readableEntries(list []catalog.Entry) []catalog.Entry {
	return filter(list, func(e catalog.Entry) bool { return r.mayRead(e.Subject) })
}

func filter[T any](list []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(item T) bool { return !keep(item) })
}

// subject returns the subject that the path names. The right is required on an alias and on its target.
func (h *handler) subject(r *request, right access.Right) (string, error) {
	name := catalog.Canonical(r.qualify(r.args[0]))
	if err := r.require(right, name); err != nil {
		return "", err
	}
	subject, err := h.catalog.Resolve(r.ctx, name)
	if err != nil {
		return "", err
	}
	return subject, r.require(right, subject)
}

// found hides a version that a look-up has found in another context, if the caller may not read it.
func (r *request) found(subject string, e catalog.Entry, err error) (catalog.Entry, error) {
	if err == nil && !r.mayRead(e.Subject) {
		return catalog.Entry{}, catalog.Errorf(catalog.CodeSubjectNotFound, "Subject '%s' not found.", subject)
	}
	return e, err
}

// requireReferences refuses a caller who may not read all that a subject's references lead to.
// A reference to nothing is left for the catalog to report.
func (h *handler) requireReferences(r *request, subject string, refs []catalog.Reference) error {
	if access.Everywhere(r.ctx, access.Read) {
		return nil
	}
	return h.walkReferences(r, subject, refs, map[catalog.Reference]bool{})
}

func (h *handler) walkReferences(r *request, subject string, refs []catalog.Reference, seen map[catalog.Reference]bool) error {
	context, _ := catalog.Split(subject)
	for _, ref := range refs {
		ref = catalog.Reference{Subject: catalog.Canonical(qualify(context, ref.Subject)), Version: ref.Version}
		if seen[ref] {
			continue
		}
		seen[ref] = true
		if err := r.require(access.Read, ref.Subject); err != nil {
			return err
		}
		e, err := h.catalog.Version(r.ctx, ref.Subject, ref.Version, catalog.WithDeleted)
		if catalog.HasCode(err, catalog.CodeSubjectNotFound) || catalog.HasCode(err, catalog.CodeVersionNotFound) {
			continue
		}
		if err == nil && e.Subject == ref.Subject { // a reference never falls back to another context
			err = h.walkReferences(r, e.Subject, e.References, seen)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// withheld returns the text that replaces the reasons of a refusal, or "" if the caller may see
// them. Reasons and witnesses quote the schemas that earlier versions refer to.
func (h *handler) withheld(r *request, subject string) string {
	if access.Everywhere(r.ctx, access.Read) {
		return ""
	}
	versions, err := h.catalog.Versions(r.ctx, subject, catalog.Live)
	seen := map[catalog.Reference]bool{}
	for i := 0; err == nil && i < len(versions); i++ {
		err = h.walkReferences(r, subject, versions[i].References, seen)
	}
	if err == nil || catalog.HasCode(err, catalog.CodeSubjectNotFound) {
		return ""
	}
	return "the reasons require the read right on every subject that earlier versions refer to"
}
