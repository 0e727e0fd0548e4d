package idempotencytest

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http/httptest"
	"slices"

	"github.com/evctl/evctl/pavedroad/internal/interrupt"
)

// An outcome is what one run leaves.
type outcome struct {
	places      []string         // that the first attempt has reached
	steps       []interrupt.Step // that the first attempt has committed
	answer      string
	effects     string
	showsEffect bool // the effects have changed at some time of the run
}

func (o outcome) compare(want outcome) error {
	if o.effects != want.effects {
		return fmt.Errorf("the effects are %q, and without an interruption %q", o.effects, want.effects)
	}
	if o.answer != want.answer {
		return fmt.Errorf("the answer is %s, and without an interruption %s", o.answer, want.answer)
	}
	return nil
}

// describe returns the status and the body of a response, without the values of volatile members.
func describe(response *httptest.ResponseRecorder, volatile []string) string {
	body := bytes.TrimSpace(response.Body.Bytes())
	if json.Valid(body) {
		var document any
		decoder := json.NewDecoder(bytes.NewReader(body))
		decoder.UseNumber()
		decoder.Decode(&document) // the text is valid
		mask(document, volatile)
		body, _ = json.Marshal(document)
	}
	return fmt.Sprintf("%d %s", response.Code, body)
}

// mask keeps an empty value, since a resumed attempt that has lost an id must differ.
func mask(value any, volatile []string) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			mask(element, volatile)
		}
	case map[string]any:
		for name, member := range value {
			isEmpty := member == nil || member == "" || member == json.Number("0")
			if slices.Contains(volatile, name) && !isEmpty {
				value[name] = "(volatile)"
			} else {
				mask(member, volatile)
			}
		}
	}
}
