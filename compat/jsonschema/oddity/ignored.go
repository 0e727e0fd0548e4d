package oddity

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules/schema"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// ignored reports keywords that only a later draft than d applies.
func ignored(doc *jsondoc.Document, d jsonschema.Dialect) []evctl.Finding {
	keywords := jsonschema.IgnoredKeywords(doc, d)
	if len(keywords) == 0 {
		return nil
	}
	var findings []evctl.Finding
	for _, k := range keywords {
		key, where := doc.Key(k.Member), ""
		if k.BesideRef {
			where = " beside $ref"
		}
		f := schema.KeywordIgnored.At(doc.Position(key.Start, key.End), "keyword %q%s is ignored: it needs draft %s, and the schema is read as draft %s", k.Name, where, k.Since, d)
		f.Path, f.Key = doc.PointerTo(k.Value), k.Name
		f.Remedy = fmt.Sprintf("set $schema to %q, or remove the keyword", k.SinceURI)
		findings = append(findings, f)
	}
	return findings
}
