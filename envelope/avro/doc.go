// Package avro is internal to evctl: it checks that bytes are a datum of an Avro schema,
// without decoding them. The check covers lengths, UTF-8, union branches, enum symbols,
// depth and trailing bytes.
//
// Call [Compile] once a schema, then [Program.Check] for each datum; it builds
// no value and does not allocate where it finds nothing. It does not resolve
// schemas: the bytes are checked against the schema that wrote them. [Program.ForWriter]
// also checks the values of uuid, decimal, time-millis and time-micros.
package avro
