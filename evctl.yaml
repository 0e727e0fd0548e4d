# evctl checks its own examples with this file: `evctl check --all`.
version: 1
registry:
  name: events
  dir: examples/schemas
exclude: # schemas that are not in the example registry
  - "**/*.schema.json"
  - envelope/schema
  - examples/pull-requests
  - internal/app/envelopeschema
  - internal/schema/metaschema
  - internal/schema/protobuf/builtin
  - tests
  - third_party
compatibility: FULL_ALL
envelope:
  events: ["examples/events/*.ndjson"]
lint:
  sinks:
    - match: (*github.com/evctl/evctl/registry/glue.client).query # AWS reads by POST, too
      effect: read
    - match: (*github.com/evctl/evctl/envelope.Validator).validate # its schemas are loaded, and a fetch is shared by all callers
      effect: cache-read
    - match: (*github.com/evctl/evctl/envelope.InvalidError).Findings # it uses loaded schemas only
      effect: cache-read
    - match: github.com/evctl/evctl/pavedroad/outbox.Republish # a relay's work: the rows are committed already
    - match: github.com/evctl/evctl/pavedroad/outbox.Recover # the same, and a second run finishes an interrupted one
