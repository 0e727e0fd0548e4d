package main

import (
	"bytes"
	"encoding/json"
	"errors"
)

// A schema holds the keywords that a page shows.
type schema struct {
	Title       string
	Description string
	Examples    []json.RawMessage
	Deprecated  bool
	Default     json.RawMessage

	Type  typeNames
	Const json.RawMessage
	Enum  []json.RawMessage

	Properties           object[*schema]
	Required             []string
	PropertyNames        *schema
	AdditionalProperties *schema
	Items                *schema

	Ref         string `json:"$ref"`
	AllOf       []*schema
	Definitions map[string]*schema
}

// UnmarshalJSON reads the schemas true and false as schemas without keywords.
func (s *schema) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, new(bool)) == nil {
		return nil
	}
	type keywords schema
	return json.Unmarshal(text, (*keywords)(s))
}

// typeNames is the keyword type: one name or a list of names.
type typeNames []string

func (t *typeNames) UnmarshalJSON(text []byte) error {
	var name string
	if json.Unmarshal(text, &name) == nil {
		*t = typeNames{name}
		return nil
	}
	return json.Unmarshal(text, (*[]string)(t))
}

// An object is a JSON object with its members in their written order.
type object[T any] []member[T]

type member[T any] struct {
	name  string
	value T
}

func (o *object[T]) UnmarshalJSON(text []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(text))
	if start, _ := decoder.Token(); start != json.Delim('{') {
		return errors.New("want an object")
	}
	for decoder.More() {
		name, err := decoder.Token()
		if err != nil {
			return err
		}
		m := member[T]{name: name.(string)}
		if err := decoder.Decode(&m.value); err != nil {
			return err
		}
		*o = append(*o, m)
	}
	return nil
}
