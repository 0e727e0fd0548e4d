// Command producer checks each argument against contracts.zip, as a record of the topic orders.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/evctl/evctl/envelope"
)

func main() {
	log.SetFlags(0)
	bundle, err := os.ReadFile("contracts.zip")
	if err != nil {
		log.Fatal(err)
	}
	schemas, err := envelope.FromBundle(bundle)
	if err != nil {
		log.Fatal(err)
	}
	options := schemas.Options()
	options.Topics["orders"] = envelope.TopicOptions{Subject: "order.paid"}
	validator, err := envelope.NewValidator(context.Background(), schemas, options)
	if err != nil {
		log.Fatal(err)
	}
	for _, record := range os.Args[1:] {
		if err := validator.ValidateKafkaRecord(envelope.Writer(), "orders", nil, nil, []byte(record)); err != nil {
			log.Fatal("refused: ", err)
		}
		fmt.Println("valid: the record may be sent")
	}
}
