// Package projectname spells the name that a fleet's report gives to one of several projects in a
// repository, such as acme/shop:services/orders.
package projectname

import "strings"

// Of returns the name of the project in a folder of a repository.
func Of(repository, folder string) string {
	if folder == "." {
		return repository
	}
	return repository + ":" + folder
}

// Repository returns the name of a project's repository.
func Repository(project string) string {
	repository, _, _ := strings.Cut(project, ":")
	return repository
}
