// Package envelopeschema gives the envelope's schema in each language, in a form that
// Confluent's registry and AWS Glue accept.
package envelopeschema

import (
	"embed"
	"fmt"
	"strings"

	"github.com/evctl/evctl/envelope"
)

//go:embed *.avsc *.proto
var files embed.FS

// Types lists the schema languages.
func Types() []string { return []string{"json", "avro", "protobuf"} }

// Text returns the schema of envelope version 1 or 2 in one of [Types].
func Text(version int, schemaType string) ([]byte, error) {
	switch schemaType {
	case "avro":
		return files.ReadFile(fmt.Sprintf("v%d.avsc", version))
	case "protobuf":
		return files.ReadFile(fmt.Sprintf("v%d.proto", version))
	}
	text, err := envelope.Schema(version)
	return []byte(toDraft7(string(text))), err
}

// toDraft7 converts the result of [envelope.Schema] to the last draft that Glue has. It
// removes contentEncoding, which draft 7 may assert, so that the verdicts stay the same.
func toDraft7(text string) string {
	return strings.NewReplacer(
		"https://json-schema.org/draft/2020-12/schema", "http://json-schema.org/draft-07/schema#",
		"$defs", "definitions",
		",\n      \"contentEncoding\": \"base64\"", "",
	).Replace(text)
}
