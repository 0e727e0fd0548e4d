// Package jsonschema validates JSON values with santhosh-tekuri/jsonschema: it
// checks events against schemas, and verifies the witnesses that the engine of
// compat/jsonschema finds.
//
// Verification is a second opinion, not a fully independent one. The library
// compiles the schema and evaluates its keywords, but this package first cuts the
// schema down to what the witness reaches and normalizes it, and implements the
// lenient policy's projection itself. The engine imports this package for drafts,
// vocabularies, formats and Unicode properties, so a defect there affects both.
//
// Start with [Compile] for the schema as registered, [CompileWriter] for the
// producer's half, [NewProjection] for what the lenient policy keeps of an
// event, and [Verify] for a witness. [Refs] and [Draft] read a schema document
// without compiling it; [ValidateSchema] checks it against its metaschema.
//
// The semantics are those of the engine, whatever the defaults of the
// libraries: formats and content are asserted only if
// evctl.Semantics.AssertFormats says so, and formats that the libraries read
// otherwise than their definitions by one check for both; `dependencies` counts in every draft;
// `const` counts in draft 4 too, which the specification ignores and real
// schemas mean; 1.0 is an integer in every draft; patterns are ECMA-262 with
// the u flag, searched for, not anchored; numbers are exact.
//
// santhosh-tekuri/jsonschema v5 comes first. Where it cannot compile a schema,
// where Go's regexp would read a pattern otherwise than ECMA-262, and where
// there is a $dynamicRef, v6 takes over with translated patterns, on regexp2 if
// they have look-arounds or back-references. No other package imports these
// libraries.
//
// References resolve only to the text itself, the schema's Refs and the
// official metaschemas. The package reads no file and opens no connection. It
// decides nothing about compatibility.
//
// Unless a draft is configured, the draft of a schema without $schema is inferred for each version:
//
//   - It is 2020-12 if the schema uses a keyword newer than draft 7, or has both $defs and
//     constraints beside a $ref.
//   - It is draft 4 if a bound is a boolean, and otherwise draft 7.
//   - A list in items limits the draft to 2019-09, and an $id with a fragment limits it to 7.
//   - A referenced file has the draft of the referring schema, unless its keywords need another.
//
// If a custom $schema is among the schema's references, the metaschema's draft and $vocabulary
// apply. Keywords of an omitted vocabulary are ignored, and format-assertion asserts formats. For
// any other custom $schema, the draft is inferred.
//
// Each draft's own definition of a format applies. Content is checked from draft 7 on, and only for
// base64 and application/json. Draft 4 says that 1.0 is no integer, but most JSON libraries treat 1
// and 1.0 alike, so an event could change its type in transit.
package jsonschema
