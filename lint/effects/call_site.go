package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// This file builds the [Site] of a static call: a call that names a function or a method, and no function value.
// The catalogue supplies the site's effects, and the roles that say which operand is the topic, the SQL and so on.

// siteOf returns the call site of a static call, without its position. A call has a site if its callee is
// catalogued, belongs to the analysed code, or is an interface method that the analysed code may implement.
func (w callWalker) siteOf(c staticCall) (Site, bool) {
	origin := c.callee.Origin()
	site, isCatalogued := w.cataloguedSite(c)
	if !isCatalogued {
		site = Site{Recv: c.recv, Args: c.args}
	}

	isAbstractMethod := isInterface(c.recvType) || isTypeParam(c.recvType)
	isInterfaceCall := isAbstractMethod && (isCatalogued || w.mayHaveOwnImplementation(c))
	switch {
	case isInterfaceCall:
		iface := w.table.interfaceRef(c.recvType)
		site.Iface = &iface
		site.Method = signature(c.callee)
		w.markUnitOfWork(&site, c)
		return site, true
	case isCatalogued:
		return site, true
	case w.isOwn(origin):
		site.Func = origin.FullName()
		return site, true
	}
	return Site{}, false
}

// mayHaveOwnImplementation reports whether a call of an abstract method is worth resolving.
// Calls through the standard library's interfaces, such as io.Writer, are not resolved.
func (w callWalker) mayHaveOwnImplementation(c staticCall) bool {
	return w.isOwn(c.callee) || isTypeParam(c.recvType) || !isStandard(pkgPath(c.callee))
}

// cataloguedSite returns the site of a call that the catalogue knows by the callee's full name, or by
// its shape: the name and signature of a method, such as ExecContext of any type.
func (w callWalker) cataloguedSite(c staticCall) (Site, bool) {
	entry, byName := w.libs.lookup(c.callee.Origin(), c.recvType)
	byShape := false
	isMethod := c.recvType != nil
	if !byName && isMethod && !isStandard(pkgPath(c.callee)) {
		entry, byShape = w.libs.catalog.Shape(c.callee)
	}
	if !byName && !byShape {
		return Site{}, false
	}
	site := siteOfEntry(entry, c.recv, c.args)
	site.Shape = byShape
	site.Configured = w.libs.isConfigured(entry)
	return site, true
}

// siteOfEntry returns the site that calls a catalogued function with the given operands.
func siteOfEntry(entry catalog.Entry, recv Value, args []Value) Site {
	site := Site{Func: entry.Func, Effects: entry.Effects, Notes: entry.Notes, Recv: recv, Args: args}
	if roles := rolesOf(entry, recv, args); len(roles) > 0 {
		site.Roles = roles
		completeKeyRoles(&site, entry)
	}
	return site
}

// rolesOf returns the operands to which an entry gives a role.
func rolesOf(entry catalog.Entry, recv Value, args []Value) map[catalog.Role]Value {
	roles := map[catalog.Role]Value{}
	for role, i := range entry.Args {
		switch {
		case i == catalog.Receiver:
			roles[role] = recv
		case i < len(args):
			roles[role] = args[i]
		}
	}
	return roles
}

// markUnitOfWork gives the Commit or Rollback of a transaction interface its effect,
// although the catalogue does not know the interface:
//
//	type UnitOfWork interface { Commit() error; Rollback() error }
func (w callWalker) markUnitOfWork(site *Site, c staticCall) {
	name := strings.ToLower(c.callee.Name())
	endsTx := isOneOf(name, "commit", "rollback") && w.libs.isTx(c.recvType)
	hasCataloguedEffects := len(site.Effects) > 0
	if !endsTx || hasCataloguedEffects {
		return
	}
	site.Func = c.callee.Origin().FullName()
	site.Effects = []catalog.Effect{catalog.Effect(name)} // the two names equal catalog.Commit and catalog.Rollback
	site.Roles = map[catalog.Role]Value{catalog.Tx: site.Recv}
}

// typeArguments returns the type arguments of a generic function, or of a method's receiver.
func (w callWalker) typeArguments(c staticCall) []string {
	var list *types.TypeList
	switch f := uninstantiated(c.syntax.Fun).(type) {
	case *ast.Ident:
		list = w.info().Instances[f].TypeArgs
	case *ast.SelectorExpr:
		list = w.info().Instances[f.Sel].TypeArgs
	}
	if recv := named(c.recvType); recv != nil && list.Len() == 0 {
		list = recv.TypeArgs()
	}
	return typeTexts(list)
}

// nameGenericModels handles a call of a database library in generic code. If an argument has the type T, *T or
// []T for a type parameter T, nameGenericModels records T as the type of the argument. Package link later
// replaces T by each type argument, and so finds the table that the call uses.
//
//	func (r Repo[T]) Save(row *T) error { return r.db.Create(row).Error }
func (w callWalker) nameGenericModels(c staticCall) {
	if !w.libs.drivers[pkgPath(c.callee)] {
		return
	}
	for i, arg := range c.syntax.Args {
		if param := typeParamIn(w.typeOf(arg)); param != nil && c.args[i].Type == "" {
			c.args[i].Type = typeText(param)
		}
	}
}

// typeParamIn returns the type parameter below at most three pointers or containers, or nil.
func typeParamIn(t types.Type) types.Type {
	const maxNesting = 3
	for range maxNesting + 1 {
		if isTypeParam(t) {
			return t
		}
		if pointer, ok := t.(*types.Pointer); ok {
			t = pointer.Elem()
		} else {
			t = elem(t)
		}
	}
	return nil
}
