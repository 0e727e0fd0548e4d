package openapi

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/rfc/refusal"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// omitted stands for a value that an outline does not keep.
const omitted = "omitted"

type object = map[string]any

// Outline writes a document that has only what this package reads, with a line for each parameter and response.
// Servers, descriptions, extensions and the values of examples are left out, because they may hold a credential.
// Of the schema of a body it keeps the answer of [BodyMember] for the JSON pointer that pointers has for the operation's name.
func Outline(d *Document, pointers map[string]string) string {
	var b strings.Builder
	line := func(format string, values ...any) {
		for i, value := range values {
			values[i], _ = json.Marshal(value) // strings, numbers and maps of them
		}
		fmt.Fprintf(&b, format+"\n", values...)
	}
	if d.Version == "2.0" {
		line("swagger: %s\npaths:", d.Version)
	} else {
		line("openapi: %s\npaths:", d.Version)
	}
	for i, o := range d.Operations {
		switch {
		case o.Method == "" && o.Path == "":
			line("  $ref: %s", o.Open[0].outline())
			continue
		case o.Method == "":
			line("  %s: {$ref: %s}", o.Path, o.Open[0].outline())
			continue
		case i == 0 || d.Operations[i-1].Path != o.Path:
			line("  %s:", o.Path)
		}
		line("    %s:\n      operationId: %s", strings.ToLower(o.Method), o.ID)
		if o.TTL != (Text{}) {
			line("      x-idempotency: {ttl: %s}", o.TTL.Value)
		}
		line("      parameters:")
		for _, p := range o.Parameters {
			if p.In != "body" { // Swagger's form of requestBody
				line("        - %s", p.outline())
			}
		}
		for _, open := range o.Open {
			line("        - $ref: %s", open.outline())
		}
		if o.example.mediaType != "" {
			line("      requestBody: {content: %s}", object{o.example.mediaType: o.bodyOutline(pointers[o.Name()])})
		}
		line("      responses:")
		for _, r := range o.Responses {
			line("        %s: %s", r.Status, r.outline())
		}
	}
	return b.String()
}

func (o Open) outline() string {
	if strings.HasPrefix(o.Ref, "#") {
		return o.Ref
	}
	return omitted
}

func (p Parameter) outline() object {
	schema := object{}
	for name, value := range map[string]string{"pattern": p.Pattern, "format": p.format} {
		if value != "" {
			schema[name] = value
		}
	}
	for name, value := range map[string]*int{"minLength": p.MinLength, "maxLength": p.MaxLength} {
		if value != nil {
			schema[name] = *value
		}
	}
	if p.example != "" {
		schema["example"] = omitted
	}
	return object{"name": p.Name, "in": p.In, "required": p.Required, "schema": schema}
}

// bodyOutline keeps the shape of the example, from which the probe makes its plan.
func (o Operation) bodyOutline(pointer string) object {
	media := object{}
	if strings.HasPrefix(pointer, "/") {
		media["schema"] = o.memberOutline(pointer)
	} else if name, found := strings.CutPrefix(o.bodyKey.Value, bodyProperty); found {
		media["schema"] = object{"properties": object{name: object{}}}
	}
	var value any
	if _, body, _ := Body(o); json.Unmarshal([]byte(body), &value) == nil {
		media["example"] = shape(value)
	}
	return media
}

func (o Operation) memberOutline(pointer string) object {
	schema := object{}
	switch BodyMember(o, pointer) {
	case Forbidden:
		schema["additionalProperties"] = false
	case Described:
		for _, token := range slices.Backward(strings.Split(pointer, "/")[1:]) {
			schema = object{"properties": object{jsondoc.UnescapePointer(token): schema}}
		}
	}
	return schema
}

func shape(value any) any {
	switch value := value.(type) {
	case object:
		for name, member := range value {
			value[name] = shape(member)
		}
	case []any:
		for i, item := range value {
			value[i] = shape(item)
		}
	case string:
		return omitted
	case float64:
		return 1
	}
	return value
}

// outline keeps a code that is a word or ends a plain URI. The member error may also hold a whole message.
func (r Response) outline() object {
	out, headers := object{}, object{}
	for _, name := range r.Headers {
		headers[name], out["headers"] = object{}, headers
	}
	if len(r.Codes) == 0 {
		return out
	}
	isCode := regexp.MustCompile(`^([\w./#-]*|urn:[\w.:-]*|https?://[\w.-]+(:\d+)?[/#][\w./#:-]*)$`)
	var codes []string
	for _, code := range r.Codes {
		if !isCode.MatchString(code.Value) {
			code.Value = omitted
		}
		codes = append(codes, refusal.CodeOf(code.Value))
	}
	out["content"] = object{"*/*": object{"schema": object{"properties": object{"code": object{"enum": codes}}}}}
	return out
}
