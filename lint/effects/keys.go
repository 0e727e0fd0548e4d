package effects

import (
	"go/token"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
)

// A keyRecorder adds the sites that set an idempotency key, an event id, or a catalogued field.
type keyRecorder struct {
	*source
	libs *libraries
	body *bodyBuilder
}

// keyRoles describes the assignment of v to a field or a header. The role Key holds the name of the field or
// header, and the role Value holds v.
func keyRoles(name string, v Value) map[catalog.Role]Value {
	return map[catalog.Role]Value{catalog.Key: {Kind: Const, Text: name}, catalog.Value: v}
}

// setByName adds a site for the assignment of v to a field, an element or a header, if one of
// the target's names is the name of an idempotency key or an event id.
func (r keyRecorder) setByName(pos token.Pos, v Value, names ...string) {
	for _, name := range names {
		if catalog.IsKeyName(name) || catalog.IsEventID(name) {
			r.body.addSite(Site{Pos: r.position(pos), Effects: []catalog.Effect{catalog.SetKey}, Roles: keyRoles(name, v)})
			return
		}
	}
}

// isCataloguedField reports whether the catalogue knows a field, which is named pkg.Type.Field.
func (r keyRecorder) isCataloguedField(field string) bool {
	_, ok := r.libs.lookupField(field)
	return ok
}

// setCataloguedField adds a site for the assignment of v to a catalogued field.
func (r keyRecorder) setCataloguedField(pos token.Pos, field string, v Value) {
	entry, _ := r.libs.lookupField(field) // the caller has asked isCataloguedField
	_, name := splitQualified(field)
	r.body.addSite(Site{
		Pos:     r.position(pos),
		Func:    entry.Func,
		Effects: entry.Effects,
		Notes:   entry.Notes,
		Roles:   keyRoles(name, v),
	})
}

// foreignCall adds the site of an uncatalogued library function that is named like
// WithIdempotencyKey, or that is an AWS operation with a client token.
func (r keyRecorder) foreignCall(c staticCall) {
	site := Site{Pos: r.position(c.syntax.Pos()), Func: c.callee.Origin().FullName(), Recv: c.recv, Args: c.args}
	option := strings.TrimPrefix(strings.TrimPrefix(c.callee.Name(), "With"), "Set")
	isMethod := c.callee.Signature().Recv() != nil
	switch {
	case catalog.IsKeyField(option) && len(c.args) > 0:
		site.Effects = []catalog.Effect{catalog.SetKey}
		site.Roles = keyRoles(option, c.args[len(c.args)-1])
		r.body.addSite(site)
	case isMethod && strings.HasPrefix(pkgPath(c.callee), "github.com/aws/aws-sdk-go"):
		r.awsOperation(c, site)
	}
}

// awsOperation completes and adds the site of an AWS operation, if its input has a field for a client token,
// which is AWS's name for an idempotency key:
//
//	client.RunInstances(ctx, &ec2.RunInstancesInput{ClientToken: &key})
func (r keyRecorder) awsOperation(c staticCall, site Site) {
	operation := strings.TrimSuffix(c.callee.Name(), "WithContext")
	if onlyReads := hasAnyPrefix(operation, "Get", "List", "Describe"); onlyReads {
		return
	}
	site.Pos = r.position(calleePos(c.syntax))
	site.Effects = []catalog.Effect{catalog.Mutate}
	site.Notes = map[string]string{note.Keyed: "true"} // the key is within the argument with the role Value
	// Most operations create or update a resource by its name, so a second call does little harm.
	repeatsWork := hasAnyPrefix(operation, "Run", "Start", "Purchase", "Request")
	if !repeatsWork {
		site.Notes[note.Minor] = "true"
	}
	params := c.callee.Signature().Params()
	for i, arg := range atMost(params.Len(), c.args) {
		if isInputWithToken(params.At(i).Type(), operation) {
			site.Roles = map[catalog.Role]Value{catalog.Value: arg}
			r.body.addSite(site)
		}
	}
}

// isInputWithToken reports whether a type is the input of an AWS operation, with a field for a client token.
func isInputWithToken(t types.Type, operation string) bool {
	isToken := func(field *types.Var) bool { return catalog.IsKeyField(field.Name()) }
	return typeName(t) == operation+"Input" && hasField(named(t), isToken)
}

// completeKeyRoles sets the roles Key (the name of a header) and Value for two kinds of catalogued calls, in
// which no fixed argument holds the name:
//
//	params.SetIdempotencyKey(key)  // the catalogue supplies the name
//	metadata.Pairs("a", x, "b", y) // the arguments are pairs of names and values
func completeKeyRoles(site *Site, entry catalog.Entry) {
	if name := entry.Notes[note.KeyName]; name != "" {
		site.Roles[catalog.Key] = Value{Kind: Const, Text: name}
	}
	if takesPairs := entry.Notes[note.Pairs] != ""; takesPairs {
		chooseKeyPair(site, entry.Args[catalog.Key])
	}
}

// chooseKeyPair gives the roles Key and Value to the last pair of arguments that names an idempotency key, or
// else to the last pair that names an event id. The pairs begin at the argument with the index first.
func chooseKeyPair(site *Site, first int) {
	for i := first; i+1 < len(site.Args); i += 2 {
		name, value := site.Args[i], site.Args[i+1]
		hasKey := catalog.IsKeyName(site.Roles[catalog.Key].Text)
		isFallback := catalog.IsEventID(name.Text) && !hasKey
		if catalog.IsKeyName(name.Text) || isFallback {
			site.Roles[catalog.Key] = name
			site.Roles[catalog.Value] = value
		}
	}
}
