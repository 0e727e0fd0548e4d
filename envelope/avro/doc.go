// Package avro is internal to evctl: it checks that bytes are a datum of an Avro schema,
// without decoding them. The check covers lengths, UTF-8, union branches, enum symbols,
// depth and trailing bytes.
//
// Call [Compile] once a schema, then [Program.Check] for each datum; it builds
// no value and does not allocate where it finds nothing. It does not resolve
// schemas: the bytes are checked against the schema that wrote them. What a
// logical type promises about a value (a UUID's form, a decimal's precision) is
// not checked.
package avro
