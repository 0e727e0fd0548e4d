package discover

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// A Kind is what a file holds that describes events.
type Kind int

// The kinds.
const (
	None            Kind = iota
	Declared             // a schema by its ending or its $schema: see IsCandidate
	JSONSchema           // without $schema, or with one of its own
	Avro                 // in a .json or .schema file
	AsyncAPI             // a document
	AsyncAPIMessage      // a Message Object in a file of its own
	EventBridge          // an OpenAPI document whose schemas are events
	httpAPI              // any other OpenAPI document; callers get None
)

// String completes "the file is …".
func (k Kind) String() string {
	return [...]string{
		"no schema", "a schema", "a JSON Schema without a standard $schema", "an Avro schema", "an AsyncAPI document",
		"an AsyncAPI message", "an EventBridge schema", "an OpenAPI document",
	}[k]
}

// HasMessages reports whether a file of the kind holds messages, each with its own name and schema.
func (k Kind) HasMessages() bool { return k == AsyncAPI || k == AsyncAPIMessage || k == EventBridge }

// KindOf tells the kind of a JSON or YAML file from its contents alone, and is never
// Declared. It parses the file only if the top-level keys fit a kind. Where these leave
// no doubt, a syntax error does not hide the kind.
func KindOf(file string, raw []byte) Kind {
	if kind := kindOf(file, raw); kind != httpAPI {
		return kind
	}
	return None
}

func kindOf(file string, raw []byte) Kind {
	if format, _ := schemafile.FormatOf(file); format != evctl.JSON && !hasOpenEnding(file) {
		return None
	}
	text, _ := textenc.ToUTF8(raw)
	top, ok := outlineOf(file, text)
	isObject := top.has("properties") && top.startsWith("type", "object")
	switch {
	case !ok:
	case top.startsWithDigit("openapi") && (top.hasNoPaths() || bytes.Contains(text, []byte(eventBridgePrefix))) && isEventBridge(parse(file, raw), text):
		return EventBridge
	case top.startsWithDigit("openapi") || top.startsWithDigit("swagger"):
		return httpAPI
	case top.startsWithDigit("asyncapi") && top.has("info", "channels", "operations", "components"):
		return AsyncAPI
	case top.has("$schema") && !isObject: // of a configuration file, since it is no meta-schema
	case top.has("payload") && !top.has("properties"):
		if root := parse(file, raw); root == nil && top.has("contentType", "schemaFormat") || isMessage(root) {
			return AsyncAPIMessage
		}
	case (strings.EqualFold(path.Ext(file), ".json") || hasOpenEnding(file)) &&
		(len(top) == 0 || top.has("fields", "symbols", "size", "protocol", "items", "values")) && isAvro(file, raw):
		return Avro
	case top.has("properties", "$defs", "definitions", "oneOf", "anyOf", "allOf") || top.has("type") && top.has("items", "enum", "additionalProperties"):
		if root := parse(file, raw); root == nil && isObject || isSchema(root) {
			return JSONSchema
		}
	}
	return None
}

// An outline holds the top-level keys of a file, each with the text from its value on.
type outline map[string][]byte

// outlineOf gives up once too many keys belong to no kind, so that the bulk of a lock
// file or a manifest is never scanned.
func outlineOf(file string, text []byte) (top outline, ok bool) {
	const shortFile = 64 << 10
	top = outline{}
	foreign := 0
	for key, value := range schemafile.TopLevel(file, text) {
		if !isKeyword(key) && !isMessageKey(key) && !isDocumentKey(key) && !isAvroKey(key) {
			foreign++
		}
		if top[key] = value; top.has("openapi", "swagger") && top.has("paths") {
			break
		}
		if foreign > maxForeignKeys && len(text) > shortFile && !top.has("type", "openapi", "swagger", "asyncapi") {
			return nil, false
		}
	}
	return top, true
}

// maxForeignKeys is how many top-level keys of its own a message may have, and a long
// file before the key that tells its kind.
const maxForeignKeys = 2

// has reports whether one of the keys is there.
func (o outline) has(keys ...string) bool {
	return slices.ContainsFunc(keys, func(key string) bool { _, ok := o[key]; return ok })
}

func (o outline) startsWith(key, word string) bool {
	return bytes.HasPrefix(bytes.TrimLeft(o[key], `"'`), []byte(word))
}

func (o outline) startsWithDigit(key string) bool {
	value := bytes.TrimLeft(o[key], `"'`)
	return len(value) > 0 && '0' <= value[0] && value[0] <= '9'
}

func (o outline) hasNoPaths() bool {
	inner, braces := bytes.CutPrefix(o["paths"], []byte("{"))
	return !o.has("paths") || braces && bytes.HasPrefix(bytes.TrimLeft(inner, " \t\r\n"), []byte("}"))
}

// parse returns a file's top-level value, or nil if the file has a syntax error.
func parse(file string, raw []byte) *jsondoc.Node {
	_, text, err := schemafile.Decode(file, raw)
	if err != nil {
		return nil
	}
	doc, err := jsondoc.Parse(file, text)
	if err != nil {
		return nil
	}
	return doc.Root
}

// isAvro reports whether a file declares Avro types and nothing else, unlike a list of
// a table's columns.
func isAvro(file string, raw []byte) bool {
	if format, _, _ := schemafile.Decode(file, raw); format != evctl.Avro {
		return false
	}
	root := parse(file, raw)
	return root == nil || (root.Get("name") != nil || root.Get("type") == nil || root.Get("items") != nil || root.Get("values") != nil) && !slices.ContainsFunc(root.Items, func(n *jsondoc.Node) bool {
		return n.Kind != jsondoc.String && (!schemafile.IsAvroType(n) || n.Get("mode") != nil)
	})
}

func isAvroKey(key string) bool {
	return slices.Contains([]string{"namespace", "doc", "aliases", "fields", "symbols", "size", "protocol", "types", "messages"}, key) || strings.HasPrefix(key, "connect.")
}

func isDocumentKey(key string) bool {
	return slices.Contains([]string{
		"asyncapi", "openapi", "swagger", "info", "servers", "defaultContentType", "channels", "operations", "components", "paths",
		"security", "webhooks", "basePath", "host", "schemes", "consumes", "produces",
	}, key)
}

func isMessageKey(key string) bool {
	return slices.Contains([]string{
		"payload", "headers", "name", "messageId", "title", "summary", "description", "contentType", "schemaFormat", "correlationId",
		"tags", "externalDocs", "bindings", "examples", "traits", "deprecated",
	}, key) || strings.HasPrefix(key, "x-")
}

// isMessage reports whether a value is a message whose payload is a schema. The
// payload of a sample event is data.
func isMessage(root *jsondoc.Node) bool {
	payload := root.Get("payload")
	if payload == nil || countForeign(root, isMessageKey) > maxForeignKeys {
		return false
	}
	return root.TextOf("schemaFormat") != "" || payload.TextOf("schemaFormat") != "" || payload.TextOf("$ref") != "" ||
		schemafile.IsAvroType(payload) || isSchema(payload) ||
		root.Get("contentType") != nil && hasType(payload) && countForeign(payload, isKeyword) == 0
}

const eventBridgePrefix = "x-amazon-events-"

// isEventBridge reports whether an OpenAPI document has a schema with EventBridge's
// extensions or, without paths, one with the name or the members that EventBridge gives an event.
func isEventBridge(root *jsondoc.Node, text []byte) bool {
	if root == nil {
		return bytes.Contains(text, []byte(eventBridgePrefix))
	}
	noPaths := len(membersOf(root.Get("paths")))+len(membersOf(root.Get("webhooks"))) == 0
	return slices.ContainsFunc(membersOf(root.Get("components").Get("schemas")), func(schema jsondoc.Member) bool {
		return slices.ContainsFunc(schema.Value.Members, func(m jsondoc.Member) bool { return strings.HasPrefix(m.Name, eventBridgePrefix) }) ||
			noPaths && (schema.Name == "AWSEvent" || schema.Name == "Event" && root.Get("info").TextOf("title") == "Event" || schema.Value.Get("properties").Get("detail-type") != nil)
	})
}
