// Package lenient is internal to evctl: it reduces the lenient policy to a strict
// comparison. A producer writes only names that its schema knows, and a consumer drops the
// names that its schema does not know. So the question is whether close(W) lies within
// view(R), two rewritten formulas.
//
// Call [New] with the two roots, [Lens.Close] for the writer's half and
// [Lens.View] for the reader's, at the [Place] where its schema applies.
//
// A location is the formula of all that a schema says about the values at one
// path, so locations are literals, interned like any other; in disjunctive normal
// form recursive schemas have finitely many. Where the reader knows every name
// that the writer may write, there and below, the view is the schema itself: this
// keeps shared nodes shared, which is what makes the comparison fast.
//
// Where a tag tells branches apart (see package tags), each case of the tag has a
// location of its own, without the branches that the case rules out.
//
// A name is known at a location if any subschema that applies there mentions the name, even under
// not. The mention may be in properties, patternProperties, required, a dependency keyword, or an
// object in const or enum. Every name is known in three cases:
//
//   - additionalProperties is a schema other than true, {} and false.
//   - A branch allows objects, but uses none of these keywords.
//   - The location is at or below a schema that is missing.
package lenient
