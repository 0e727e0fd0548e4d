package openapi

import (
	"cmp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
)

var methods = []string{"get", "put", "post", "delete", "options", "head", "patch", "trace"}

// operations reads all paths.
func (r *reader) operations() ([]Operation, error) {
	var out []Operation
	shared := map[*yaml.Node]*Response{}
	var failed error
	paths, open := r.resolve(member(r.root, "paths"))
	if open != nil {
		return []Operation{{Position: open.Position, Open: []Open{*open}}}, nil
	}
	if failed = r.checkPaths(paths); failed != nil {
		return nil, failed
	}
	yamltree.Entries(paths, func(path, item *yaml.Node) {
		if failed != nil || strings.HasPrefix(path.Value, "x-") {
			return
		}
		item, open := r.resolve(item)
		if open != nil {
			out = append(out, Operation{Path: path.Value, Position: r.position(path), Open: []Open{*open}})
			return
		}
		if failed = cmp.Or(r.checkPaths(item), r.visit(item)); failed != nil {
			return
		}
		yamltree.Entries(item, func(key, value *yaml.Node) {
			if failed == nil && slices.Contains(methods, key.Value) {
				var o Operation
				o, failed = r.operation(path.Value, key, value, member(item, "parameters"), shared)
				out = append(out, o)
			}
		})
	})
	return out, failed
}

// checkPaths rejects a value of paths, or of one path, that would pass for one without operations.
func (r *reader) checkPaths(node *yaml.Node) error {
	switch {
	case yamltree.IsTemplate(node):
		return r.errorAt(node, yamltree.TemplateMessage)
	case node != nil && node.Kind != yaml.MappingNode && node.Tag != "!!null":
		return r.errorAt(node, "want a mapping of paths, each with its operations")
	}
	return nil
}

func (r *reader) operation(path string, method, node, common *yaml.Node, shared map[*yaml.Node]*Response) (Operation, error) {
	o := Operation{Method: strings.ToUpper(method.Value), Path: path, Position: r.position(method)}
	node = r.value(node, &o)
	o.ID = text(member(node, "operationId"))
	if len(o.ID) > MaxName {
		return o, r.errorAt(member(node, "operationId"), "operationId of %d bytes is over the limit of %d", len(o.ID), MaxName)
	}
	if key, ttl := find(member(node, "x-idempotency"), "ttl"); ttl != nil {
		o.TTL = Text{text(ttl), r.position(key)}
	}
	err := r.visit(node)
	seen := map[string]bool{}
	for _, list := range []*yaml.Node{member(node, "parameters"), common} {
		for _, p := range items(r.value(list, &o)) {
			if err := r.visit(p); err != nil {
				return o, err
			}
			r.parameter(p, &o, seen)
		}
	}
	request, _ := r.resolve(member(node, "requestBody"))
	content := r.indexed(request)["content"]
	if err == nil {
		err = r.visit(content)
	}
	yamltree.Entries(content, func(mediaType, media *yaml.Node) {
		r.body(r.indexed(media)["schema"], &o)
		r.bodyExample(mediaType.Value, media, &o)
	})
	responses := r.value(member(node, "responses"), &o)
	yamltree.Entries(responses, func(status, response *yaml.Node) {
		if err == nil && !strings.HasPrefix(status.Value, "x-") {
			err = r.addResponse(status, response, &o, shared)
		}
	})
	return o, err
}

// value resolves a part of an operation. It is nil behind a reference that was not followed.
func (r *reader) value(node *yaml.Node, o *Operation) *yaml.Node {
	node, open := r.resolve(node)
	if open != nil {
		o.Open = append(o.Open, *open)
	}
	return node
}

// visit counts a value and its members as looked at.
func (r *reader) visit(node *yaml.Node) error {
	r.left--
	if node != nil {
		r.left -= len(node.Content)
	}
	if r.left < 0 {
		return r.errorAt(node, "more than the limit of %d values to look at, references counted as what they stand for", MaxSteps)
	}
	return nil
}

// parameter adds a parameter unless one of its name and kind was seen already;
// names of headers are compared without case.
func (r *reader) parameter(node *yaml.Node, o *Operation, seen map[string]bool) {
	place := r.position(node)
	if node = r.value(node, o); node == nil {
		return
	}
	p := Parameter{
		Name: text(member(node, "name")), In: text(member(node, "in")),
		Required: strings.EqualFold(text(member(node, "required")), "true"), Position: place, definition: r.position(node),
	}
	name := p.In + " " + p.Name
	if p.In == "header" {
		name = strings.ToLower(name)
	}
	if seen[name] {
		return
	}
	seen[name] = true
	p.example = text(r.exampleOf(node))
	switch schema := member(node, "schema"); {
	case p.In == "body":
		r.body(schema, o)
		r.bodyExample("application/json", node, o)
	case schema == nil: // Swagger 2.0 has the constraints in the parameter
		r.constrain(&p, node, o, 0)
	default:
		r.constrain(&p, schema, o, 0)
	}
	o.Parameters = append(o.Parameters, p)
}

// constrain adds the constraints of a schema and of its allOf to a parameter.
func (r *reader) constrain(p *Parameter, schema *yaml.Node, o *Operation, depth int) {
	if r.left--; r.left < 0 || depth > maxNesting {
		return
	}
	keywords := r.indexed(r.value(schema, o))
	if n := number(keywords["minLength"]); n != nil && (p.MinLength == nil || *n > *p.MinLength) {
		p.MinLength = n
	}
	if n := number(keywords["maxLength"]); n != nil && (p.MaxLength == nil || *n < *p.MaxLength) {
		p.MaxLength = n
	}
	p.Pattern, p.format = cmp.Or(p.Pattern, text(keywords["pattern"])), cmp.Or(p.format, text(keywords["format"]))
	for _, part := range items(keywords["allOf"]) {
		r.constrain(p, part, o, depth+1)
	}
}

func (r *reader) addResponse(status, node *yaml.Node, o *Operation, shared map[*yaml.Node]*Response) error {
	if err := r.visit(node); err != nil {
		return err
	}
	target, open := r.resolve(node)
	if open != nil {
		o.Open = append(o.Open, *open)
		return nil
	}
	known := shared[target]
	if known == nil {
		known = &Response{}
		yamltree.Entries(member(target, "headers"), func(name, _ *yaml.Node) { known.Headers = append(known.Headers, name.Value) })
		body := codes{reader: r, seen: map[*yaml.Node]bool{}, values: map[string]bool{}, carried: map[string]bool{}}
		if err := body.content(member(target, "content")); err != nil {
			return err
		}
		if err := body.swagger(target); err != nil {
			return err
		}
		known.Codes, known.codes = body.found, body.carried
		if target != nil {
			shared[target] = known
		}
		o.Open = append(o.Open, body.open...)
	}
	response := *known
	response.Status, response.Position = status.Value, r.position(status)
	if response.definition = response.Position; target != yamltree.Resolve(node) {
		response.definition = r.position(target)
	}
	o.Responses = append(o.Responses, response)
	return nil
}
