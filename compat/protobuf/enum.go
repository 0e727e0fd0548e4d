package protobuf

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

// An enumPair is an enum in both versions with the field that shows it; p is
// nil if no field uses the enum in both versions.
type enumPair struct {
	p        *place
	o, n     protoreflect.FieldDescriptor
	old, new protoreflect.EnumDescriptor
}

// enum compares the types of two enum fields.
func (c *comparer) enum(p *place, o, n protoreflect.FieldDescriptor) {
	if o.Cardinality() == protoreflect.Required {
		c.requiredEnums[o.Enum().FullName()] = true
	}
	c.enums(enumPair{p: p, o: o, n: n, old: o.Enum(), new: n.Enum()})
}

func (c *comparer) enums(e enumPair) {
	pair := [2]protoreflect.FullName{e.old.FullName(), e.new.FullName()}
	if c.seen[pair] {
		return
	}
	c.seen[pair], c.partners[pair[1]] = true, e.old
	for was, is := sortedValues(e.old), sortedValues(e.new); len(was)+len(is) > 0; {
		var o, n values
		switch {
		case len(is) == 0 || len(was) > 0 && was[0].Number() < is[0].Number():
			o, was = was.cut()
			if !c.renumberedValue(e, o[:1], nil) {
				c.removedValue(e, o, nil)
			}
		case len(was) == 0 || is[0].Number() < was[0].Number():
			n, is = is.cut()
			c.additions = append(c.additions, addition{&e, n[0]})
		default:
			o, was = was.cut()
			n, is = is.cut()
			c.valueNames(e, o, n)
		}
	}
	c.reserved(e.old, e.new, enumReservations(e.old), enumReservations(e.new))
	c.jsonFormat(e.old, e.new)
	c.openness(e)
}

// values are those of an enum by number. Aliases keep the order of their declaration;
// writers of ProtoJSON use the first.
type values []protoreflect.EnumValueDescriptor

func sortedValues(e protoreflect.EnumDescriptor) values {
	declared := e.Values()
	list := make(values, declared.Len())
	for i := range list {
		list[i] = declared.Get(i)
	}
	slices.SortStableFunc(list, func(a, b protoreflect.EnumValueDescriptor) int { return cmp.Compare(a.Number(), b.Number()) })
	return list
}

// cut splits off the values of the first number.
func (v values) cut() (first, rest values) {
	n := 1
	for n < len(v) && v[n].Number() == v[0].Number() {
		n++
	}
	return v[:n], v[n:]
}

func (v values) names() []protoreflect.Name {
	names := make([]protoreflect.Name, len(v))
	for i, value := range v {
		names[i] = value.Name()
	}
	return names
}

func (c *comparer) removedValue(e enumPair, gone values, former *issue) {
	o, number := gone[0], gone[0].Number()
	is := issue{rule: rules.EnumValueRemoved, in: e.new, was: o, path: path(e.new), oldPath: path(o), key: string(o.Name()), former: former}
	breaks := value | source
	if !e.new.IsClosed() { // the reader keeps the number
		breaks |= precaution
	}
	var free []string
	if !e.new.ReservedRanges().Has(number) {
		breaks |= wire
		free = append(free, fmt.Sprintf("number %d", number))
	}
	for _, name := range gone.names() {
		if !e.new.ReservedNames().Has(name) && e.new.Values().ByName(name) == nil {
			breaks |= json
			free = append(free, fmt.Sprintf("name %s", name))
		}
	}
	is.message = fmt.Sprintf("value %s = %d was removed from enum %s", o.Name(), number, e.new.Name())
	if len(free) > 0 {
		is.message += " without reserving " + strings.Join(free, " and ")
	}
	is.remedy = fmt.Sprintf("add `reserved %d; reserved \"%s\";` to %s, once no stored event has the value", number, o.Name(), e.new.Name())
	is.effects = effects{evctl.Backward: {breaks, c.valueWitness(e, evctl.Backward, number, breaks)}}
	c.report(is)
}

// renumberedIn returns the first value whose name has another number in an enum, and that enum's value; or nil.
func (v values) renumberedIn(other protoreflect.EnumDescriptor) (own, namesake protoreflect.EnumValueDescriptor) {
	for _, own := range v {
		if namesake := other.Values().ByName(own.Name()); namesake != nil && namesake.Number() != own.Number() {
			return own, namesake
		}
	}
	return nil, nil
}

// renumberedValue reports a finding, and returns true, if one of the old values has another number now.
func (c *comparer) renumberedValue(e enumPair, old values, former *issue) bool {
	o, n := old.renumberedIn(e.new)
	if o == nil {
		return false
	}
	is := issue{rule: rules.EnumValueRenumbered, in: n, was: o, path: path(n), oldPath: path(o), key: string(n.Name()), former: former}
	is.message = fmt.Sprintf("the number of enum value %s changed from %d to %d", n.Name(), o.Number(), n.Number())
	is.value = fmt.Sprint(n.Number())
	is.remedy = fmt.Sprintf("keep %s = %d", o.Name(), o.Number())
	is.effects = effects{
		evctl.Backward: {wire | json, c.valueWitness(e, evctl.Backward, o.Number(), wire)},
		evctl.Forward:  {wire | json, c.valueWitness(e, evctl.Forward, n.Number(), wire)},
	}
	c.report(is)
	return true
}

// An addition is a value that only the new enum has. Its weight depends on all
// fields that hold the enum, so it is reported last.
type addition struct {
	enum  *enumPair
	value protoreflect.EnumValueDescriptor
}

// addedValue tolerates a value that lenient readers can do without: a ProtoJSON
// parser that drops unknown fields also drops unknown names of values.
func (c *comparer) addedValue(e enumPair, n protoreflect.EnumValueDescriptor) {
	if e.old.Values().ByName(n.Name()) != nil {
		return // renumbered
	}
	const upgrade = "upgrade every reader before a writer uses the value: publish it in a separate version under BACKWARD"
	breaks, kind, remedy := json, "enum", ""
	switch {
	case e.old.IsClosed():
		breaks, kind, remedy = wire|json, "closed enum", upgrade
	case !c.lenient || c.requiredEnums[e.old.FullName()]:
		remedy = upgrade + ", or use level wire if no consumer reads JSON"
	default:
		breaks |= tolerated
		remedy = "check that old readers handle an unknown value: binary readers keep its number, and JSON readers that ignore unknown fields drop it"
	}
	if f := c.told[n.FullName()]; f != nil && c.asked[evctl.Forward] {
		if c.admit(breaks) {
			c.repeated = append(c.repeated, f)
		}
		return
	}
	is := issue{rule: rules.EnumValueAdded, in: n, was: e.old, path: path(n), oldPath: path(e.old), remedy: remedy}
	is.message = fmt.Sprintf("value %s = %d was added to %s %s", n.Name(), n.Number(), kind, e.new.Name())
	is.effects = effects{evctl.Forward: {breaks, c.valueWitness(e, evctl.Forward, n.Number(), breaks)}}
	at := len(c.findings)
	if c.report(is); at < len(c.findings) {
		c.worded[n.FullName()] = new(c.findings[at])
	}
}

// valueNames compares the names of one number. A side breaks if the other
// writes a name that it does not have for the number.
func (c *comparer) valueNames(e enumPair, old, new values) {
	if slices.EqualFunc(old, new, func(o, n protoreflect.EnumValueDescriptor) bool { return o.Name() == n.Name() }) {
		return
	}
	o, n, was, is := old[0], new[0], old.names(), new.names()
	f := issue{rule: rules.EnumValueRenamed, in: n, was: o, path: path(e.new), oldPath: path(o), key: fmt.Sprint(n.Number())}
	f.message = fmt.Sprintf("the name of value %d in enum %s changed from %s to %s", n.Number(), e.new.Name(), aliases(was), aliases(is))
	f.value, f.excerpt = joinNames(is), aliases(is)
	if c.renumberedValue(e, old, &f) {
		return
	}
	if successor, _ := new.renumberedIn(e.old); successor != nil && !slices.Contains(is, o.Name()) {
		c.removedValue(e, old, &f)
		return
	}
	f.remedy = fmt.Sprintf("keep %s first and declare the new name after it, with allow_alias", was[0])
	f.effects = effects{}
	if slices.ContainsFunc(was, func(name protoreflect.Name) bool { return !slices.Contains(is, name) }) {
		f.effects[evctl.Backward] = effect{json | source, c.valueWitness(e, evctl.Backward, o.Number(), json)}
	}
	if !slices.Contains(was, is[0]) {
		f.effects[evctl.Forward] = effect{json, c.valueWitness(e, evctl.Forward, n.Number(), json)}
	}
	c.markReuse(&f, int32(n.Number()))
	c.report(f)
}

func aliases(names []protoreflect.Name) string { return joinNames(names[:min(len(names), 10)]) }

func joinNames(names []protoreflect.Name) string {
	var text strings.Builder
	for _, name := range names {
		text.WriteString("/" + string(name))
	}
	return text.String()[1:]
}

// valueWitness is an event that carries an enum value.
func (c *comparer) valueWitness(e enumPair, dir evctl.Direction, number protoreflect.EnumNumber, breaks levels) *evctl.Witness {
	if c.count(breaks) >= maxEnumWitnesses {
		return nil
	}
	if e.p == nil {
		written := e.old
		if dir == evctl.Forward {
			written = e.new
		}
		return &evctl.Witness{Error: fmt.Sprintf("no field of the file uses the enum in both versions; one that does writes %d or %q",
			number, written.Values().ByNumber(number).Name())}
	}
	fd := writerField(dir, e.o, e.n)
	m := dynamicpb.NewMessage(e.p.end(dir, true))
	v := protoreflect.ValueOfEnum(number)
	switch {
	case fd.IsMap():
		return nil // an entry of its own is compared as a message
	default:
		set(m, fd, v)
	}
	for _, encoding := range []levels{wire, json} {
		showsBreak := encoding == wire || breaks != wire // JSON carries the name, and hides a changed number
		if t := c.try(e.p, dir, m, encoding); t.broken && showsBreak {
			return t.witness()
		}
	}
	return c.enumName(e, dir, number, c.try(e.p, dir, m, wire).witness())
}

// enumName words what bytes cannot show: an open enum keeps a number that has
// no name.
func (c *comparer) enumName(e enumPair, dir evctl.Direction, number protoreflect.EnumNumber, w *evctl.Witness) *evctl.Witness {
	if w == nil {
		return nil
	}
	reader := e.new
	if dir == evctl.Forward {
		reader = e.old
	}
	w.Error = fmt.Sprintf("the reader's %s has other names for %d", reader.Name(), number)
	return w
}

// openness compares what happens to a number without a name: an open enum
// keeps it, a closed one leaves the field unset.
func (c *comparer) openness(e enumPair) {
	if e.old.IsClosed() == e.new.IsClosed() {
		return
	}
	word := map[bool]string{true: "closed", false: "open"}
	is := issue{rule: rules.EnumOpennessChanged, in: e.new, was: e.old, path: path(e.new), oldPath: path(e.old)}
	is.message = fmt.Sprintf("enum %s changed from %s to %s", e.new.Name(), word[e.old.IsClosed()], word[e.new.IsClosed()])
	is.value = word[e.new.IsClosed()]
	is.remedy = fmt.Sprintf("keep the enum %s", word[e.old.IsClosed()])
	dir := evctl.Backward
	if e.old.IsClosed() {
		dir = evctl.Forward
	}
	is.effects = effects{dir: {value, c.unknownNumber(e, dir)}, opposite(dir): {source, nil}}
	c.report(is)
}

// unknownNumber is an event with a number that neither version names.
func (c *comparer) unknownNumber(e enumPair, dir evctl.Direction) *evctl.Witness {
	if e.p == nil || e.o.IsMap() {
		return nil
	}
	was, is := sortedValues(e.old), sortedValues(e.new)
	number := max(was[len(was)-1].Number(), is[len(is)-1].Number())
	if number == 1<<31-1 {
		return nil
	}
	m := dynamicpb.NewMessage(e.p.end(dir, true))
	set(m, writerField(dir, e.o, e.n), protoreflect.ValueOfEnum(number+1))
	return c.try(e.p, dir, m, wire).witness()
}
