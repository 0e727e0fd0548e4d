package contracts

import (
	"io/fs"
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
		"# apiVersion: evctl/v1\nrequest: {method: GET}\n":                        0,
		"dataContractSpecification: 1.1.0\ninfo: {title: a}\n":                    0,
		"apiVersion: evtcl/v1\nkind: Service\n":                                   1,
		"apiVersion: evctl.io/v1\nkind: Service\nmetadata: {name: a, owner: b}\n": 1,
		"apiVersion: v1\nkind: Service\nmetadata: {name: a, owner: b}\n":          1,
		"apiVersion: serving.knative.dev/v1\nkind: Service\n":                     0,
		"[":               1,
		"# shop\n":        1,
		"apiVersion: evc": 1,
		"version https://git-lfs.github.com/spec/v1\noid sha256:4d7a\nsize 12\n": 1,
		"metadata: {name: a}\nspec: {}\n":                                        1,
		"  openapi: openapi.yaml\n":                                              1,
		"consumer: {name: a}\nmetadata: {pactSpecification: {version: 3.0.0}}\n": 0,
		"- request: {method: GET}\n---\nrequest: {}\n":                           0,
		"apiVersion: v1\nkind: ConfigMap\n{{- if .Values.on }}\n":                0,
	} {
		files, err := Files(fstest.MapFS{"a/contract.yaml": {Data: []byte(text)}}, []string{"**/contract.yaml"}, true)
		if err != nil || len(files) != want {
			t.Errorf("%q: got %v, %v", text, files, err)
		}
	}
}

func TestLinkedContractIsAFinding(t *testing.T) {
	for target, want := range map[string]int{"ours.yaml": 1, "missing.yaml": 1, "pact.yaml": 0} {
		_, got, err := load(t.Context(), fstest.MapFS{
			"contract.yaml": {Data: []byte(target), Mode: fs.ModeSymlink},
			"ours.yaml":     {Data: []byte("apiVersion: evctl/v1\nkind: Service\nmetadata: {name: a, owner: '@a'}\n")},
			"pact.yaml":     {Data: []byte("consumer: {name: a}\n")},
		}, Options{Globs: []string{"**/contract.yaml"}, Guess: true})
		if err != nil || len(got.Invalid) != want {
			t.Errorf("%s: got %v, %v", target, got.Invalid, err)
		}
	}
}
