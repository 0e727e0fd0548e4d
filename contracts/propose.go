package contracts

import (
	"github.com/evctl/evctl/internal/rfc/contracttext"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// Propose returns the text of a contract for a service that has an OpenAPI
// document: what can be read from it, and where people must add what only they
// know. File is the document's name as the contract is to write it. The error
// says why the document cannot be read.
func Propose(name, owner, file string, document []byte) (string, error) {
	doc, err := openapi.Parse(file, document)
	if err != nil {
		return "", err
	}
	return contracttext.Draft{Name: name, Owner: owner, OpenAPI: []string{file}, API: doc}.Text(), nil
}
