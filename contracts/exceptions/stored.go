package exceptions

import (
	"strings"

	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// hitsMark precedes the consumers at the end of a finding's words. The exceptions file has
// no key for consumers, because earlier releases refuse a key that they do not know.
const hitsMark = "; hits "

// findingWithConsumers returns words such as "the field was removed; hits billing, mail".
func (d Description) findingWithConsumers() string {
	if len(d.Consumers) == 0 {
		return d.Finding
	}
	return d.Finding + hitsMark + strings.Join(d.Consumers, ", ")
}

func (d Description) stored() exceptionfile.Description {
	return exceptionfile.Description{Service: d.Service, Operations: d.Operations, Subject: d.Subject, File: d.File, Finding: d.findingWithConsumers()}
}

func fromStored(s exceptionfile.Description) Description {
	d := Description{Service: s.Service, Operations: s.Operations, Subject: s.Subject, File: s.File, Finding: s.Finding}
	if i := strings.LastIndex(s.Finding, hitsMark); i >= 0 {
		d.Finding = s.Finding[:i]
		d.Consumers = strings.Split(s.Finding[i+len(hitsMark):], ", ")
	}
	return d
}
