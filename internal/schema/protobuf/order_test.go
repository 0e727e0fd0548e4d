package protobuf

import (
	"context"
	"math/rand/v2"
	"sync"
	"testing"

	"github.com/evctl/evctl"
)

// Files that share an import compile, whatever a Compiler has compiled or forgotten before.
func TestValidFilesCompileInAnyOrder(t *testing.T) {
	var schemas []*evctl.Schema
	for _, file := range [][2]string{
		{"money.proto", `import "google/protobuf/descriptor.proto"; message Money { int64 cents = 1; }
			extend google.protobuf.FieldOptions { Money limit = 5000; }`},
		{"address.proto", `import "money.proto"; message Address { Money fee = 1 [(limit).cents = 1]; }`},
		{"price.proto", `import public "money.proto"; message Price { Money net = 1; }`},
		{"shipment.proto", `import "address.proto"; import "price.proto"; message Shipment { Address to = 1; Money fee = 2; }`},
		{"order.proto", `import "shipment.proto"; import "price.proto"; import "money.proto";
			message Order { Shipment by = 1; Price price = 2 [(limit) = {cents: 1}]; }`},
	} {
		s := &evctl.Schema{File: file[0], Text: []byte(`syntax = "proto3"; ` + file[1]), Refs: map[string]*evctl.Schema{}}
		for _, earlier := range schemas {
			s.Refs[earlier.File] = earlier
		}
		schemas = append(schemas, s)
	}
	for seed := range uint64(60) {
		var c Compiler
		var threads sync.WaitGroup
		roles := []func(context.Context, *evctl.Schema) (*File, error){c.Compile, c.CompilePublished}
		for thread := range 1 + seed%3 {
			threads.Go(func() {
				random := rand.New(rand.NewPCG(seed, thread))
				for range 20 {
					if _, err := roles[random.IntN(len(roles))](t.Context(), schemas[random.IntN(len(schemas))]); err != nil {
						t.Errorf("seed %d: %v", seed, err)
					}
					c.mu.Lock()
					if random.IntN(4) == 0 { // the next files fill the cache in the middle of a compilation
						c.bytes = maxKept/2 - random.IntN(300)
					}
					c.mu.Unlock()
				}
			})
		}
		threads.Wait()
	}
}
