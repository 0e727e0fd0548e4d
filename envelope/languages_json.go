//go:build evctl_json_only

package envelope

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"

	"github.com/evctl/evctl"
)

// sameContent reports whether two schemas are the same JSON value.
func sameContent(_ context.Context, local, remote *evctl.Schema) bool {
	var a, b any
	return json.Unmarshal(local.Text, &a) == nil && json.Unmarshal(remote.Text, &b) == nil && reflect.DeepEqual(a, b)
}

// typeNames returns no name, since only Avro and Protobuf have named types.
func typeNames(*evctl.Schema) []string { return nil }

// compileBinary compiles nothing, so that a program which has payloads in JSON
// alone carries no parsers of Avro and Protobuf.
func compileBinary(*evctl.Schema) (*codec, error) {
	return nil, errors.New("this program was built with the tag evctl_json_only and supports only JSON payloads")
}
