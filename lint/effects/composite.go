package effects

import (
	"go/ast"
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/internal/valueflow"
)

// A compositeWalker walks the elements of one composite literal, such as Order{ID: id}. The field value is the
// abstract value of the literal, to which the walker adds the elements as parts.
type compositeWalker struct {
	*walker
	value Value
}

// walkComposite walks a composite literal, and records the flows and keys in its elements.
func walkComposite(w *walker, lit *ast.CompositeLit) Value {
	t := w.typeOf(lit)
	if t == nil {
		return Value{}
	}
	empty := Value{Kind: Local, Text: w.place(lit), Type: w.ownType(t)} // the literal before any element is added
	w.paved.newValue(lit, t, empty)

	// The elements may set options of pavedroad, whose sites must then name this literal as their struct.
	firstOptionSite := w.body.nextSite()
	c := compositeWalker{walker: w, value: empty}
	c.elements(lit, t)
	w.paved.assignOptions(firstOptionSite, empty)
	return c.value
}

// elements walks the elements of a literal of type t, which is a struct or a container.
func (c *compositeWalker) elements(lit *ast.CompositeLit, t types.Type) {
	structType := t
	if pointer, ok := t.Underlying().(*types.Pointer); ok { // the elided &T in []*T{{…}}
		structType = pointer.Elem()
	}
	fields, isStructLiteral := structType.Underlying().(*types.Struct)
	for i, element := range lit.Elts {
		if !isStructLiteral {
			c.containerElement(elem(t), element)
			continue
		}
		e := elementValue(element)
		v := c.exprs.walk(e)
		if index, ok := fieldOfElement(fields, i, element); ok {
			member := structMember{owner: named(structType), field: fields.Field(index), tag: fields.Tag(index)}
			c.setField(member, e, v)
		}
	}
}

// containerElement walks an element of a slice, an array or a map.
func (c *compositeWalker) containerElement(elemType types.Type, element ast.Expr) {
	pair, isKeyed := element.(*ast.KeyValueExpr)
	if !isKeyed {
		c.addElement(elemType, element, c.exprs.walk(element))
		return
	}
	key := c.exprs.walk(pair.Key)
	v := c.exprs.walk(pair.Value)
	c.addElement(elemType, pair.Value, v)
	if key.Kind == Const { // map[string]string{"Idempotency-Key": v}
		c.keys.setByName(pair.Key.Pos(), v, key.Text)
	}
}

// addElement keeps the functions and channels of a container as parts of its value. The linker needs each
// of them to resolve calls, so the limit is maxSources, and not the smaller maxParts.
func (c *compositeWalker) addElement(elemType types.Type, e ast.Expr, v Value) {
	c.flows.intoType(elemType, e, v)
	isKnownFuncOrChan := v.Kind != Unknown && holdsFuncOrChan(elemType)
	isTracked := v.Kind == FuncRef || isKnownFuncOrChan
	if isTracked && len(c.value.Parts) < maxSources {
		c.value.Parts = append(c.value.Parts, v)
		c.value.List = true
	}
}

// fieldOfElement returns the index of the field that element i of a struct literal sets.
// It returns false if the struct has no such field, which is a type error.
func fieldOfElement(fields *types.Struct, i int, element ast.Expr) (index int, ok bool) {
	pair, isKeyed := element.(*ast.KeyValueExpr)
	if !isKeyed {
		return i, i < fields.NumFields()
	}
	key, isName := pair.Key.(*ast.Ident)
	if !isName {
		return 0, false
	}
	for j := range fields.NumFields() {
		if fields.Field(j).Name() == key.Name {
			return j, true
		}
	}
	return 0, false
}

// A structMember is a field with its tag and its struct.
type structMember struct {
	owner *types.Named // nil in an anonymous struct
	field *types.Var
	tag   string
}

// setField records that the expression e, with the value v, initializes a field of the struct literal.
func (c *compositeWalker) setField(m structMember, e ast.Expr, v Value) {
	c.flows.intoType(m.field.Type(), e, v)
	if m.owner == nil {
		c.keys.setByName(e.Pos(), v, m.field.Name(), jsonName(m.tag))
	} else {
		c.setFieldOfNamed(m, e, v)
	}
	// In gorm.Session{SkipHooks: true}, a marker replaces the position that identifies the literal.
	// The marker tells package link that the statements of this session run no hooks.
	if m.field.Name() == "SkipHooks" && v.Text == "true" {
		c.value.Text = valueflow.SkipHooks
	}
	if v.Kind != Unknown && len(c.value.Parts) < maxParts {
		c.value.Parts = append(c.value.Parts, v.bounded())
	}
}

// setFieldOfNamed records the value of a field of a named struct type. Unlike a field of an anonymous struct,
// such a field has a global name (its slot, pkg.Type.Field), under which flows and the catalogue refer to the
// field.
func (c *compositeWalker) setFieldOfNamed(m structMember, e ast.Expr, v Value) {
	slot := qualified(m.owner.Obj()) + "." + m.field.Name()
	literalID := c.value.Text
	c.flows.store(slot, m.field.Type(), e, v, literalID)
	c.value = withAddress(c.value, slot, v)

	switch {
	case !c.keys.isCataloguedField(slot):
		c.keys.setByName(e.Pos(), v, m.descriptiveName(), jsonName(m.tag))
	case isPavedList(slot, e):
		c.paved.listOption(slot, e.(*ast.CompositeLit))
	default:
		c.keys.setCataloguedField(e.Pos(), slot, v)
	}
	c.flows.intoSlot(slot, m.field.Type(), v)
}

// descriptiveName returns the field's name, or Event.ID for a field that is only named ID.
func (m structMember) descriptiveName() string {
	if strings.EqualFold(m.field.Name(), "id") {
		return m.owner.Obj().Name() + "." + m.field.Name()
	}
	return m.field.Name()
}
