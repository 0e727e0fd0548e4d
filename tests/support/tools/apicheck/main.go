// Apicheck compares the exported Go API with the lists in api/. It fails if a
// released declaration was removed or changed, or if a declaration is not listed.
// It also fails if the tier "not recommended" grows, or if a package of that tier
// does not say that it is internal. docs/api.md states the policy.
//
//	apicheck [-C ROOT] [-write] MODULE_DIR...
//
// With -write, it first updates the unreleased lines of the lists, unless that tier grew.
package main

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	root := flag.String("C", ".", "repository `root`")
	write := flag.Bool("write", false, "update the unreleased lines of the lists")
	flag.Parse()
	problems, err := run(*root, flag.Args(), *write)
	if err != nil {
		fmt.Fprintln(os.Stderr, "apicheck:", err)
		os.Exit(2)
	}
	for _, problem := range problems {
		fmt.Fprintln(os.Stderr, problem)
	}
	if len(problems) > 0 {
		fmt.Fprintln(os.Stderr, "apicheck: the exported API differs from api/; see docs/api.md")
		os.Exit(1)
	}
}

// run returns the differences between the API of the modules and the lists.
func run(root string, modules []string, write bool) ([]string, error) {
	current, err := loadAPI(root, modules)
	if err != nil {
		return nil, err
	}
	listed, err := readLists(root)
	if err != nil {
		return nil, err
	}
	growth := listed.growth(current.features)
	if write && len(growth) == 0 {
		listed.update(current.features)
		for file, l := range map[string]list{supportedFile: listed.supported, notRecommendedFile: listed.notRecommended} {
			if err := os.WriteFile(filepath.Join(root, file), l.format(), 0o644); err != nil {
				return nil, err
			}
		}
	}
	problems := listed.compare(current.features)
	for _, feature := range growth {
		problems = append(problems, growthProblem(feature))
	}
	unmarked, err := checkComments(listed.notRecommended, current.packages)
	return append(problems, unmarked...), err
}
