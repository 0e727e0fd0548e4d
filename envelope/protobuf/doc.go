// Package protobuf is internal to evctl: it checks that bytes are a message of a Protobuf
// schema, without decoding them. The check covers tags, lengths, UTF-8, enum values,
// required fields and depth, and for writers the range of Timestamp and Duration.
//
// Call [Compile] once a message, then [Program.Check] for each; it builds no
// value and does not allocate where it finds nothing. Extensions are known by
// their range alone, and what is inside google.protobuf.Any is bytes.
package protobuf
