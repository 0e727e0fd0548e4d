package changelog

import (
	"maps"
	"slices"
)

// maxUnfolded bounds the references and unions that are looked through at one place.
const maxUnfolded = 8

// align brings two sub-schemas into one shape: it looks through a reference, an
// allOf or a union that only one of them has, and lists that it does.
func (w *walk) align(at place, was, is statements) (place, statements, statements) {
	for range maxUnfolded {
		if w.old.hides(was) != w.new.hides(is) {
			w.old.dropHidden(was)
			w.new.dropHidden(is)
		}
		if flat := w.unfold(&at, w.new, is, was); flat != nil {
			is = flat
		} else if flat := w.unfold(&at, w.old, was, is); flat != nil {
			was = flat
		} else {
			break
		}
	}
	for _, kin := range [][]string{{"anyOf", "oneOf"}, {"const", "enum", "x-extensible-enum"}} {
		gone := slices.IndexFunc(kin, func(k string) bool { return was.has(k) && !is.has(k) })
		came := slices.IndexFunc(kin, func(k string) bool { return is.has(k) && !was.has(k) })
		if gone >= 0 && came >= 0 {
			was[whole(kin[came])] = was[whole(kin[gone])]
			delete(was, whole(kin[gone]))
		}
	}
	return at, was, is
}

// unfold returns nil unless what stands behind such a keyword is like what the
// other version says in place.
func (w *walk) unfold(at *place, v *version, own, other statements) statements {
	for _, keyword := range []string{"anyOf", "oneOf", "allOf", "$ref"} {
		if !own.has(keyword) || other.has(keyword) || isUnion(keyword) && other.has("anyOf", "oneOf") {
			continue
		}
		missing := maps.Clone(other)
		maps.DeleteFunc(missing, func(k key, _ statement) bool { return own[k].Node != nil })
		unfold := w.unfoldParts
		if isUnion(keyword) {
			unfold = w.unfoldUnion
		} else if keyword == "$ref" {
			unfold = w.unfoldReference
		}
		if flat := unfold(at, v, own, own[whole(keyword)], w.traits(w.other(v), missing)); flat != nil {
			return flat
		}
	}
	return nil
}

func (w *walk) unfoldReference(at *place, v *version, own statements, ref statement, missing traits) statements {
	target := v.target(ref.holder)
	if target.Node == nil || w.traits(v, statementsOf(target)).likeness(missing) == 0 {
		return nil
	}
	flat := own.unfolded("$ref", target)
	if flat != nil {
		w.moved(*at, v, ref, brief(ref.shown()))
		*at = w.through(*at, ref)
	}
	return flat
}

func (w *walk) unfoldParts(at *place, v *version, own statements, all statement, missing traits) statements {
	var parts []element
	for _, part := range all.Items {
		parts = append(parts, all.to(part))
	}
	flat := own.unfolded("allOf", parts...)
	if flat == nil || w.traits(v, flat).likeness(missing) == 0 {
		return nil
	}
	w.moved(*at, v, all, "allOf")
	return flat
}

// unfoldUnion takes the branch that is most like the other version; the rest came or went.
func (w *walk) unfoldUnion(at *place, v *version, own statements, union statement, missing traits) statements {
	var best statement
	most := 0.0
	for _, b := range union.items() {
		if likeness := w.traits(v, statementsOf(b.element)).likeness(missing); likeness > most {
			best, most = b, likeness
		}
	}
	flat := own.unfolded(union.keyword, best.element)
	if flat == nil {
		return nil
	}
	if len(union.Items) == 1 {
		w.moved(*at, v, union, union.keyword)
	}
	for _, b := range union.items() {
		if b != best {
			w.branch(*at, w.only(v, b))
		}
	}
	return flat
}

func (w *walk) moved(at place, v *version, s statement, where string) {
	p, way := w.only(v, s), " moved into "
	if v == w.old {
		way = " moved out of "
	}
	w.note(at, "schema"+of(at.name)+way+where, p.was, p.is)
}

// only is a statement that one version alone has.
func (w *walk) only(v *version, s statement) pair {
	if v == w.old {
		return pair{was: s}
	}
	return pair{is: s}
}

func (w *walk) other(v *version) *version {
	if v == w.old {
		return w.new
	}
	return w.old
}

func isUnion(keyword string) bool { return keyword == "anyOf" || keyword == "oneOf" }
