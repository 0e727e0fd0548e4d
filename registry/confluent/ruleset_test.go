package confluent

import (
	"encoding/json"
	"testing"
)

func TestRuleSetWithAnEnabledRule(t *testing.T) {
	r := &Registry{}
	for set, want := range map[string]bool{
		`null`: false, `{"domainRules":[]}`: false, `{"domainRules":[{"name":"a","disabled":true}]}`: false,
		`{"domainRules":[{"name":"a"}]}`: true, `{"migrationRules":[{"name":"a","disabled":false}]}`: true,
	} {
		var a answer
		if err := json.Unmarshal([]byte(`{"ruleSet":`+set+`}`), &a); err != nil {
			t.Fatal(err)
		}
		if s, err := r.resolve(t.Context(), "order.paid", &a); err != nil || s.HasRuleSet != want {
			t.Errorf("%s: got %+v, %v", set, s, err)
		}
	}
}
