package inventory

import (
	"cmp"
	"context"
	"path"
	"strings"

	"github.com/evctl/evctl/ci/codeowners"
	"github.com/evctl/evctl/internal/app/propose"
)

// serviceOwner returns the owner that a contract declares, or else the code owners of its file, or else the owner in fleet.yaml.
func (s *source) serviceOwner(declared, file string) string {
	if isOwner(declared) {
		return declared
	}
	owners, _ := codeowners.Load(s.files) // subjects reports the error
	return cmp.Or(strings.Join(owners.Of(file), " "), s.project.Owner, declared)
}

// repositoryOwner returns the owner in fleet.yaml, or else the owners of the services, or else the code owners of the project's folder.
func (s *source) repositoryOwner() string {
	var ofServices []string
	for _, service := range s.out.Services {
		if isOwner(service.Owner) {
			ofServices = append(ofServices, service.Owner)
		}
	}
	owners, _ := codeowners.Load(s.files) // subjects reports the error
	ofFolder := owners.Of(path.Join(s.project.Folder, "any-file"))
	return cmp.Or(s.project.Owner, strings.Join(distinct(ofServices), " "), strings.Join(ofFolder, " "))
}

// owners gives the owner in fleet.yaml to the subjects and the debt that have none, and each consumer that of its service.
func (s *source) owners(context.Context) error {
	fill := func(owner *string, fallback string) {
		if !isOwner(*owner) {
			*owner = cmp.Or(fallback, *owner)
		}
	}
	ofService := map[string]string{}
	for _, service := range s.out.Services {
		ofService[service.Name] = service.Owner
	}
	for i, c := range s.out.Consumers {
		fill(&s.out.Consumers[i].Owner, ofService[c.Service])
	}
	for i := range s.out.Subjects {
		fill(&s.out.Subjects[i].Owner, s.project.Owner)
	}
	for i := range s.out.Debt {
		fill(&s.out.Debt[i].Owner, s.project.Owner)
	}
	return nil
}

func isOwner(name string) bool { return name != "" && name != propose.NoOwner }
