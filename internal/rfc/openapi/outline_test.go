package openapi

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

const withSecrets = `
openapi: 3.1.0
servers: [{url: "https://svc:hunter1@api.example.com"}]
info: {description: log in with hunter2}
paths:
  /elsewhere: {$ref: "https://docs:hunter3@example.com/paths.yaml"}
  /orders:
    get: {}
    post:
      operationId: create
      x-idempotency: {ttl: PT72H}
      x-gateway: {secret: hunter4}
      parameters:
        - {name: Idempotency-Key, in: header, required: true, schema: {minLength: 16, maxLength: 64, pattern: "^[a-z<]{20,}$"}}
        - {name: X-Token, in: header, example: hunter5, schema: {format: uuid, default: hunter6}}
        - $ref: "#/components/parameters/gone"
      requestBody:
        content: {application/json: {example: {logins: [{password: hunter7, pin: 4711}]}}}
      responses:
        409:
          headers: {Retry-After: {example: hunter8}}
          content: {application/json: {example: {type: "https://example.com/errors/in_progress", error: "no login app:hunter9"}}}
  /refunds:
    post:
      requestBody: {content: {text/xml: {schema: {properties: {idempotencyKey: {}}}}}}
`

func parsed(t *testing.T, text string) *Document {
	t.Helper()
	d, err := Parse("api.yaml", []byte(text))
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return d
}

func TestAnOutlineKeepsWhatIsReadAndNoSecret(t *testing.T) {
	facts := func(d *Document) (text string) {
		for _, o := range d.Operations {
			miss, _ := NearMiss(o)
			mediaType, body, _ := Body(o)
			text += fmt.Sprintln(o.Name(), o.route(), o.TTL.Value, len(o.Open), miss.Value, mediaType, strings.Count(body, ":"))
			for _, p := range o.Parameters {
				shortest, longest := p.Lengths()
				text += fmt.Sprintln(p.Name, p.In, p.Required, shortest, longest, Example(p) != "")
			}
			for _, r := range o.Responses {
				text += fmt.Sprintln(r.Status, r.Headers, r.Has("in_progress"), len(r.Codes))
			}
		}
		return text
	}
	for _, text := range []string{withSecrets, "{swagger: '2.0', paths: {$ref: hunter.yaml}}", "{openapi: 3.0.3}"} {
		d := parsed(t, text)
		outline := Outline(d, nil)
		if got, want := facts(parsed(t, outline)), facts(d); got != want || strings.Contains(outline, "hunter") || strings.Contains(outline, "4711") {
			t.Errorf("got\n%s\nwant\n%s\nfrom\n%s", got, want, outline)
		}
	}
}

func TestAnOutlineKeepsTheMemberOfAWebhook(t *testing.T) {
	d := parsed(t, `{swagger: "2.0", paths: {/hook: {post: {parameters: [
  {name: event, in: body, schema: {additionalProperties: false, properties: {event: {properties: {id: {}}}}}}]}}}}`)
	for pointer, want := range map[string]Presence{"/event/id": Described, "/event/other": Undescribed, "/id": Forbidden} {
		outline := Outline(d, map[string]string{"POST /hook": pointer})
		if got := BodyMember(parsed(t, outline).Operations[0], pointer); got != want {
			t.Errorf("%s: got %d, want %d, from\n%s", pointer, got, want, outline)
		}
	}
}

func TestASharedIDNamesNoOperation(t *testing.T) {
	for second, want := range map[string][]string{
		"/refunds: {post: {operationId: create}}": {"POST /orders", "POST /refunds"},
		"/orders: {post: {operationId: create}}":  {"create", "create"},
		"/orders: {get: {operationId: create}}":   {"create", "create"},
	} {
		d := parsed(t, "{openapi: 3.1.0, paths: {/orders: {post: {operationId: create}}}}")
		Join(d, parsed(t, "{openapi: 3.1.0, paths: {"+second+"}}").Operations...)
		got := []string{d.Operations[0].Name(), d.Operations[1].Name()}
		if hint := SharedHint(d, "create"); !slices.Equal(got, want) || (hint == "") != (want[0] == "create") {
			t.Errorf("%s: got %q and the hint %q, want %q", second, got, hint, want)
		}
	}
}
