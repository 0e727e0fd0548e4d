package rules

import "github.com/evctl/evctl"

// SizeWidened is sizes of an array or object that published readers refuse.
var SizeWidened = evctl.Rule{
	ID:       "compat/size-widened",
	Severity: evctl.Error,
	Doc: `The new schema allows array or object sizes that published readers reject.

Old readers fail on the first event outside the old limits. Keep the keyword as
published, and put the new data
in a new optional property.

Under the lenient policy, a new optional property can cause this together with
` + "`minProperties`" + `: old readers drop the property before they count.`,
}
