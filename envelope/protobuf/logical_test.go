package protobuf

import (
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"
)

const timed = `syntax = "proto3"; import "google/protobuf/timestamp.proto"; import "google/protobuf/duration.proto";
message Job { google.protobuf.Timestamp at = 1; repeated google.protobuf.Duration took = 2; }`

func TestTimesAgreeWithTheLibrary(t *testing.T) {
	type value interface {
		proto.Message
		IsValid() bool
	}
	p := program(t, timed)
	for _, seconds := range []int64{0, 1, -1, 253402300799, 253402300800, -62135596800, -62135596801, 315576000000, 315576000001, -315576000000, -315576000001} {
		for _, nanos := range []int32{0, 1, -1, 999999999, 1e9, -999999999, -1e9} {
			for i, v := range []value{&timestamppb.Timestamp{Seconds: seconds, Nanos: nanos}, &durationpb.Duration{Seconds: seconds, Nanos: nanos}} {
				inner, _ := proto.Marshal(v)
				data := protowire.AppendBytes(protowire.AppendTag(nil, protowire.Number(i+1), protowire.BytesType), inner)
				found := p.Check(data, Writer)
				if (found == nil) != v.IsValid() || found != nil && !found.Logical || p.Check(data, Reader) != nil {
					t.Errorf("%T %v: got %v", v, v, found)
				}
				if found == nil && testing.AllocsPerRun(1, func() { p.Check(data, Writer) }) > 0 {
					t.Errorf("%T %v allocates", v, v)
				}
			}
		}
	}
}

func TestMalformedBytesWinOverATime(t *testing.T) {
	p := program(t, timed)
	for name, data := range map[string]string{
		"a later field":        "0a06 108094ebdc03 1801",
		"a field within":       "0a08 108094ebdc03 1801",
		"nanos beyond 32 bits": "0a06 108080808010",
		"a cut number":         "0a02 0880",
		"a cut tag":            "0a01 80",
	} {
		if found := p.Check(unhex(t, data), Writer); found == nil || found.Logical {
			t.Errorf("%s: got %v", name, found)
		}
	}
}
