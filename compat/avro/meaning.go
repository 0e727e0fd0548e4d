package avro

import (
	"bytes"
	"fmt"
	"math/big"
	"slices"
	"strconv"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	model "github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// meaning reports logical types that make the reader see another value than
// was written, although the types resolve.
func (r *resolver) meaning(rt, wt *model.Type, at *frame) {
	rl, wl := rt.Logical, wt.Logical
	switch {
	case timeUnitDiffers(rt, wt):
		r.remark(rules.TimeUnitChanged, pair{rt, wt}, at, r.changed("time unit of "+r.element(at), timeName(rt), timeName(wt)))
	case rl == wl:
	case rl.Name == "decimal" && wl.Name == "decimal":
		r.decimals(rt, wt, at)
	default:
		r.remark(rules.LogicalTypeChanged, pair{rt, wt}, at, r.changed(r.element(at), logicalName(rt), logicalName(wt)))
	}
}

// decimals reports another scale or precision. By the specification, such
// decimals do not match. With the same scale, the bytes still decode to the same number.
func (r *resolver) decimals(rt, wt *model.Type, at *frame) {
	rl, wl, leaf := rt.Logical, wt.Logical, r.sample(wt)
	rule, what := rules.DecimalScaleChanged, r.changed("decimal scale of "+r.element(at), rl.Scale, wl.Scale)
	if rl.Scale == wl.Scale {
		rule, what = rules.DecimalPrecisionChanged, r.changed("decimal precision of "+r.element(at), rl.Precision, wl.Precision)
		if narrowed := r.dir == evctl.Backward && rl.Precision < wl.Precision; r.generated && !narrowed {
			r.remark(rule, pair{rt, wt}, at, what)
			return
		}
		if wl.Precision > rl.Precision {
			leaf.bytes = digits(rl.Precision+1, leaf.bytes)
		}
	}
	readerError := fmt.Sprintf("reader wants decimal(%d, %d), writer wrote decimal(%d, %d)", rl.Precision, rl.Scale, wl.Precision, wl.Scale)
	r.breaks(r.misread(rule, pair{rt, wt}, leaf, what), readerError, func() *datum { return leaf }, at)
}

// remark reports a change of meaning that does not affect the verdict.
func (r *resolver) remark(rule evctl.Rule, p pair, at *frame, what change) {
	leaf := r.sample(p.writer)
	r.add(r.misread(rule, p, leaf, what), func() *datum { return leaf }, at)
}

// misread returns a finding that shows the leaf as it is written and as it is read.
func (r *resolver) misread(rule evctl.Rule, p pair, leaf *datum, what change) evctl.Finding {
	f := r.findingOf(rule, p.reader.Place, p.writer.Place, what)
	f.Remedy = "keep the logical type, and give the new one to a new field with a default"
	f.Witness = &evctl.Witness{Written: spell(leaf, effective(p.writer)), Read: spell(leaf, effective(p.reader))}
	return f
}

// logicalName describes a type for a message on logical types.
func logicalName(t *model.Type) string {
	if t.Logical.Name == "" {
		return "plain " + t.Kind.String()
	}
	return t.Logical.Name
}

// sample returns a datum whose reading depends on the logical type.
func (r *resolver) sample(t *model.Type) *datum {
	d := *r.smallest(t)
	d.number = 1
	if _, unit := clock(effective(t)); unit != 0 {
		d.number = int64(90 * time.Minute / unit)
	}
	if t.Kind == model.Fixed || t.Kind == model.Bytes {
		d.bytes = digits(1, d.bytes)
	}
	return &d
}

// maxDigits bounds the decimals that witnesses spell out.
const maxDigits = 1000

// digits returns the smallest decimal of n digits, in at least the room given.
func digits(n int, room []byte) []byte {
	ten := big.NewInt(10)
	b := ten.Exp(ten, big.NewInt(int64(min(n, maxDigits)-1)), nil).Bytes()
	if b[0] > 0x7f {
		b = append([]byte{0}, b...) // the first bit is the sign
	}
	return append(make([]byte, max(len(room)-len(b), 0)), b...)
}

// spell writes a datum as a program that honours the logical type sees it.
func spell(d *datum, l model.Logical) string {
	name, unit := clock(l)
	epoch := time.Unix(0, 0).UTC()
	at := epoch.Add(time.Duration(d.number) * unit)
	switch {
	case l.Name == "decimal":
		return decimal(d.bytes, l.Scale)
	case l.Name == "date":
		return epoch.AddDate(0, 0, int(d.number)).Format(time.DateOnly)
	case name == "duration":
		return at.Sub(epoch).String()
	case name == "time":
		return at.Format("15:04:05.999999999")
	case name == "timestamp":
		return at.Format(time.RFC3339Nano)
	case name == "local-timestamp":
		return at.Format("2006-01-02T15:04:05.999999999")
	}
	var e encoder
	if e.encode(d) != nil {
		return ""
	}
	return string(e.json)
}

// decimal spells a big-endian number that is not negative, with its point.
func decimal(b []byte, scale int) string {
	n := new(big.Int).SetBytes(b)
	if scale > maxDigits {
		return n.String() + "e-" + strconv.Itoa(scale)
	}
	power := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(scale)), nil)
	return new(big.Rat).SetFrac(n, power).FloatString(scale)
}

// fieldDefault reports another default. It speaks of events that were written
// before the field was, so only the new reader is asked.
func (r *resolver) fieldDefault(rf, wf *model.Field) {
	if r.dir == evctl.Forward || rf.Default == nil || wf.Default == nil || equalJSON(rf.Default, wf.Default) {
		return
	}
	f := r.finding(rules.DefaultChanged, rf.Place, wf.Place, "default of field %q changed from %s to %s",
		rf.Name, model.Spell(wf.Default), model.Spell(rf.Default))
	newvalue.SetQuoted(&f, string(rf.Default.Canonical()), model.Spell(rf.Default))
	f.Path += "/default"
	f.Witness = &evctl.Witness{Written: model.Spell(wf.Default), Read: model.Spell(rf.Default),
		Error: fmt.Sprintf("an event from before %q came: readers of the old schema see the one value, of the new schema the other", rf.Name)}
	f.Remedy = fmt.Sprintf("keep the default %s: what was never written reads as it, in old events too", model.Spell(wf.Default))
	r.add(f, nil, nil)
}

func (r *resolver) enumDefault(rt, wt *model.Type) {
	if r.dir == evctl.Forward || !rt.HasDefault || !wt.HasDefault || rt.Default == wt.Default {
		return
	}
	f := r.finding(rules.EnumDefaultChanged, rt.Place, wt.Place, "default of %s changed from %s to %s", rt, wt.Default, rt.Default)
	newvalue.Set(&f, rt.Default)
	f.Path += "/default"
	f.Witness = &evctl.Witness{Written: wt.Default, Read: rt.Default,
		Error: "an event with a symbol that neither schema has: readers of the old schema see the one value, of the new schema the other"}
	f.Remedy = fmt.Sprintf("keep the default %s: symbols that a reader does not know read as it", wt.Default)
	r.add(f, nil, nil)
}

// defaultedSymbols warns of the symbols that have left an enum with a default. A symbol
// that came at the same time may be a new spelling, which old readers lose too.
func (r *resolver) defaultedSymbols(old, new *model.Type) (findings []evctl.Finding) {
	added := slices.DeleteFunc(slices.Clone(new.Symbols), func(symbol string) bool { return old.Symbol(symbol) >= 0 })
	for _, symbol := range old.Symbols {
		if new.Symbol(symbol) >= 0 {
			continue
		}
		f := r.finding(rules.EnumValueRemoved, new.Place, old.Place,
			"symbol %s was removed from %s: new readers see the default %s in its place", symbol, new, new.Default)
		if len(added) == 1 && old.HasDefault {
			f.Message += fmt.Sprintf(", and old readers see %s in place of %s", old.Default, added[0])
		}
		f.Severity, f.Key = evctl.Warning, symbol
		f.Direction = "" // readers do read the event
		f.Remedy = fmt.Sprintf("keep the symbol %s for as long as a stored event or a writer has it", symbol)
		findings = append(findings, f)
	}
	return findings
}

// equalJSON compares two defaults; 1 and 1.0 are the same number.
func equalJSON(a, b *jsondoc.Node) bool {
	if bytes.Equal(a.Canonical(), b.Canonical()) {
		return true
	}
	if a.Kind != jsondoc.Number || b.Kind != jsondoc.Number {
		return false
	}
	_, aErr := strconv.ParseInt(a.Text, 10, 64)
	_, bErr := strconv.ParseInt(b.Text, 10, 64)
	if aErr == nil && bErr == nil {
		return false
	}
	x, _ := strconv.ParseFloat(a.Text, 64)
	y, _ := strconv.ParseFloat(b.Text, 64)
	return x == y
}
