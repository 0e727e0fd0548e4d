package yamldoc

import (
	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
)

// ParseRendered is [ParseAll] for files that are often kept as templates. It rejects
// an unquoted template action, even one that is valid YAML.
func ParseRendered(file string, text []byte) ([]*Document, error) {
	docs, err := ParseAll(file, text)
	if err != nil {
		return nil, yamltree.ExplainTemplate(text, err)
	}
	for _, doc := range docs {
		if action := firstTemplate(doc.root); action != nil {
			return nil, doc.errorAt(action, yamltree.TemplateMessage)
		}
	}
	return docs, nil
}

func firstTemplate(node *yaml.Node) *yaml.Node {
	if yamltree.IsTemplate(node) {
		return node
	}
	for _, child := range node.Content {
		if action := firstTemplate(child); action != nil {
			return action
		}
	}
	return nil
}
