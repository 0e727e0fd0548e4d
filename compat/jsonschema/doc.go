// Package jsonschema is internal to evctl: it decides whether one JSON Schema accepts
// every event written with another. The package covers drafts 4 to 2020-12 and both
// policies, and proves a "no" with an event.
//
// Call [New] once, [Engine.Compare] for a pair of versions and
// [Engine.Renames] for what the pair does to names; [Engine.Sift] tells which
// versions of a history need comparing. The work is done below:
// compile turns texts into formulas of one table (logic), lenient rewrites them
// for the lenient policy, search finds an event or proves that there is none,
// reasons finds every independent cause. Witnesses are confirmed by the
// third-party validators of internal/schema/jsonschema.
//
// The package fetches nothing and knows no modes: package compat says which
// versions count, and merges what is found.
//
// Both versions are compiled into one table of hash-consed nodes: keywords are split into atoms
// (one per property name, per required name, per bound), so that whatever is equal in both
// versions is the same node. The question becomes: is there a value that satisfies W's node and
// violates R's? A search over signed sets of nodes finds one or proves that there is none; equal
// nodes cancel at once, which is why real pairs take milliseconds. A value found is checked by an
// independent validator before it is shown. Two short cuts keep wide schemas cheap: properties are
// looked up by name, not listed (search/record.go), and where the branches of a union do not
// cancel, each is first related to its matching branch on the other side (search/branches.go).
//
// Lenient is not a mode of the search: L(close(W)) ⊆ L(view(R)) is strict containment of two
// rewritten schemas. Where a constant tells branches apart, the known names depend on its value;
// internal/schema/tags holds that rule for the engine and the validators.
//
// Definitions of a schema whose top level accepts everything are compared as if they were its
// properties (compat/jsonschema/definitions.go). An engine's Review looks for ignored changes,
// likely renames and removed events, against the newest version only. The registry server compares
// the top level alone (Semantics.RootOnly).
//
// A witness is checked against as much of each schema as its member names can reach
// (internal/schema/jsonschema/extract.go); what is left out cannot be looked at. The library's own
// compiler compiles that part.
//
// Lengths and counts of 1,000,000,000 or more are treated as equal, because evctl reads no event
// that large. A writer is assumed to allow some event if that depends only on a missing schema, an
// unsupported pattern or a format. Unsupported patterns, and asserted formats that differ, are
// tested on sample strings.
package jsonschema
