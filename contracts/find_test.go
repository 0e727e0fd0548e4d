package contracts

import (
	"testing"
	"testing/fstest"
)

func TestDamagedContractIsFound(t *testing.T) {
	for text, want := range map[string]int{
		"apiVersion:\u00a0evctl/v1\nkind: Service\n":         1,
		"# shop\rapiVersion: evctl/v1\rkind: Service\r":      1,
		"  apiversion : “evctl/v1”\n":                        1,
		`{"kind": "Service", "apiVersion": "evctl/v1"}`:      1,
		"<<<<<<< ours\nkind: Service\nmetadata: {name: a}\n": 1,
		"\ufeff\n":                        1,
		"apiVersion: v1\nkind: Service\n": 0,
		"# apiVersion: evctl/v1\nrequest: {method: GET}\n":     0,
		"dataContractSpecification: 1.1.0\ninfo: {title: a}\n": 0,
	} {
		files, err := Files(fstest.MapFS{"a/contract.yaml": {Data: []byte(text)}}, []string{"**/contract.yaml"}, true)
		if err != nil || len(files) != want {
			t.Errorf("%q: got %v, %v", text, files, err)
		}
	}
}
