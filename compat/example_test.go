package compat_test

import (
	"context"
	"fmt"
	"log"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
)

func Example() {
	published := &evctl.Schema{Format: evctl.JSON, Text: []byte(`{"properties": {"total": {"type": "integer"}}}`)}
	proposed := &evctl.Schema{Format: evctl.JSON, Text: []byte(`{"properties": {"total": {"type": "string"}}}`)}
	judgement, err := compat.New().Decide(context.Background(), evctl.Change{
		Old:  []*evctl.Schema{published},
		New:  proposed,
		Mode: evctl.FullAll, // without a Mode, nothing is compared
	})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(judgement.Verdict)
	for _, finding := range judgement.Findings {
		fmt.Println(finding.Rule, finding.Path)
	}
	// Output:
	// incompatible
	// compat/field-type-changed /properties/total/type
}
