// Package compat decides whether the versions of an event type can read one another's
// events, for JSON Schema, Avro and Protobuf. This program finds a field whose type changed:
//
//	package main
//
//	import (
//		"context"
//		"fmt"
//		"log"
//
//		"github.com/evctl/evctl"
//		"github.com/evctl/evctl/compat"
//	)
//
//	func main() {
//		published := &evctl.Schema{Format: evctl.JSON, Text: []byte(`{"properties": {"total": {"type": "integer"}}}`)}
//		proposed := &evctl.Schema{Format: evctl.JSON, Text: []byte(`{"properties": {"total": {"type": "string"}}}`)}
//		judgement, err := compat.New().Decide(context.Background(), evctl.Change{
//			Old:  []*evctl.Schema{published},
//			New:  proposed,
//			Mode: evctl.FullAll, // without a Mode, nothing is compared
//		})
//		if err != nil {
//			log.Fatal(err)
//		}
//		fmt.Println(judgement.Verdict)
//		for _, finding := range judgement.Findings {
//			fmt.Println(finding.Rule, finding.Path)
//		}
//	}
//
// Call [New] once, and [Decider.Decide] for each change. [Decider.Batch] answers a stream of
// cases. The package fetches nothing, so a schema must bring the documents that it refers to.
// The package applies no exception and no baseline, and prints nothing.
//
// # Verdicts
//
// Pass a change only if the verdict is compatible and no finding has the severity Error.
// If a comparison is undecidable or exceeds its budget, the verdict is undecided, and a
// finding names the keyword and the path.
//
// Avro is compared by the resolution rules of its specification. Protobuf is compared by
// descriptors, with separate findings for the wire format, JSON, values and source code.
//
// # Findings
//
// A change that breaks both directions is one finding with the direction FULL, and its sides hold
// the message, versions and witness of each direction. A keyword that is both narrowed and widened
// is reported under the rule for narrowing. A finding that breaks several versions has the witness
// for the newest. A batch instead lists one reason for each direction and version.
//
// A break in a referenced subject is reported at the reference, and the witness records that
// reference as via.
package compat
