// Command schemadoc prints the reference page of a YAML file from the file's JSON Schema:
//
//	schemadoc ci/config/evctl.schema.json > docs/reference/configuration.md
//
// It fails if the schema has no example, or if a key that is not deprecated has no
// description. Run it with make docs.
package main

import (
	"fmt"
	"os"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: schemadoc SCHEMA")
		os.Exit(2)
	}
	if err := run(os.Args[1]); err != nil {
		fmt.Fprintf(os.Stderr, "schemadoc: %s: %v\n", os.Args[1], err)
		os.Exit(1)
	}
}

func run(file string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	markdown, err := render(file, text)
	if err != nil {
		return err
	}
	_, err = fmt.Print(markdown)
	return err
}
