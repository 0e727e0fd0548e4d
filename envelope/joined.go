package envelope

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/bundlefile"
)

// joinedRegistry returns the registry of [Files.WithRegistry], or nil for any other source.
func joinedRegistry(source evctl.Source) evctl.Source {
	if files, ok := source.(*Files); ok && files != nil {
		return files.registry
	}
	return nil
}

// A joinedResolver resolves a registry's ids to the subjects of a bundle, whose names often
// differ: the registry's orders-value may be the bundle's OrderPlaced.
type joinedResolver struct {
	registry evctl.Source
	bundle   *schemaStore
	topics   *topicTable
}

// resolve implements idResolver. An id stands for the bundled versions with the same content.
// Any other schema becomes a remote-only version of the bundled subjects that it belongs to.
func (r joinedResolver) resolve(ctx context.Context, name wire.Name) (schemas []*evctl.Schema, _ error) {
	remotes, err := idResolverOf(r.registry)(ctx, name)
	if err != nil || len(remotes) == 0 {
		return nil, err
	}
	bundled, err := r.bundle.versions(ctx)
	if err != nil {
		return nil, err
	}
	for _, local := range withContent(ctx, bundled, remotes[0]) { // an id is one text
		own := *local
		if len(local.Opaque) > 0 { // only the registry has the imports
			own = *remotes[0]
			own.SchemaRef, own.Message = local.SchemaRef, local.Message
		}
		own.HasRuleSet = remotes[0].HasRuleSet
		schemas = append(schemas, &own)
	}
	if len(schemas) > 0 {
		return schemas, nil
	}
	for _, remote := range remotes {
		related, err := r.relatedVersions(ctx, bundled, remote)
		if err != nil {
			return nil, err
		}
		if len(related) == 0 {
			other := *remote
			if slices.ContainsFunc(bundled, func(v *evctl.Schema) bool { return r.bundle.sameSubject(v.Subject, remote.Subject) }) {
				other.Subject += " (another type)" // the name alone must not make it a version
			}
			related = []*evctl.Schema{&other}
		}
		for _, local := range slices.CompactFunc(related, func(a, b *evctl.Schema) bool { return a.Subject == b.Subject }) {
			own := *remote
			own.Registry, own.Subject, own.Message = bundlefile.RemoteOnly, local.Subject, local.Message
			schemas = append(schemas, &own)
		}
	}
	return schemas, nil
}

// relatedVersions returns bundled versions of the subjects that a registry's subject stands for,
// by its name or else by a version that both have. The type must agree too, since a serializer
// registers any record that it gets.
func (r joinedResolver) relatedVersions(ctx context.Context, bundled []*evctl.Schema, remote *evctl.Schema) (related []*evctl.Schema, _ error) {
	names := typeNames(remote)
	for _, local := range slices.Backward(bundled) {
		if r.isNamedAfter(remote.Subject, names, local) && sameType(local, remote) {
			related = append(related, local)
		}
	}
	title := rootOf(remote).Title
	if titled := slices.DeleteFunc(slices.Clone(related), func(v *evctl.Schema) bool { return title == "" || rootOf(v).Title != title }); len(titled) > 0 {
		return titled, nil // or a similar, looser subject of the topic would accept this subject's faults
	}
	if len(related) > 0 {
		return related, nil
	}
	history, err := r.registry.Versions(ctx, remote.Subject)
	if err != nil && !errors.Is(err, evctl.ErrNotFound) {
		return nil, err
	}
	for _, version := range history {
		related = append(related, withContent(ctx, bundled, version)...)
	}
	return slices.DeleteFunc(related, func(local *evctl.Schema) bool { return !sameType(local, remote) }), nil
}

// isNamedAfter reports whether a serializer's naming strategy gives the subject to a bundled schema.
func (r joinedResolver) isNamedAfter(subject string, names []string, local *evctl.Schema) bool {
	topic := strings.TrimSuffix(subject, "-value") // Glue has no suffix
	rule := r.topics.find(topic)
	namesLocal := func(t *topicRule) bool { return r.bundle.sameSubject(t.subject.Subject, local.Subject) }
	byTopic := topic == local.Subject || rule.listed && (namesLocal(rule) || slices.ContainsFunc(rule.others, namesLocal))
	return byTopic || slices.ContainsFunc(names, func(name string) bool {
		byRecord := subject == name || strings.HasSuffix(subject, "-"+name)
		return byRecord && slices.Contains(typeNames(local), name)
	})
}

// withContent returns the versions that equal a registry's schema.
func withContent(ctx context.Context, versions []*evctl.Schema, remote *evctl.Schema) []*evctl.Schema {
	return slices.DeleteFunc(slices.Clone(versions), func(v *evctl.Schema) bool {
		return v.Format != remote.Format || !sameContent(ctx, v, remote)
	})
}
