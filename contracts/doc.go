// Package contracts is internal to evctl: it checks services against the idempotency and
// retry standard. The package finds a repository's contracts, loads the files that they
// name, and applies every rule to every service.
//
// Call [Check]; its [Result] holds one verdict for each rule and each thing it
// speaks of, and [Result.Findings] makes findings of those that need
// somebody's attention. [Verify] looks at the contracts alone. [Schema] is the
// JSON Schema of contract.yaml. The package knows neither git nor the
// configuration, and fetches nothing: everything is a file below the root it is
// given, or a value in [Options].
//
// contracts/service loads a contract and the files that it names. internal/rfc/openapi,
// internal/rfc/mesh and internal/rfc/metrics read the API, the retry layers and the metrics.
// internal/rfc/sqlschema applies PostgreSQL migrations in order to a model of the tables, without
// a database. Its parser is PostgreSQL's own, run as WebAssembly. That is slow to load, so parse
// trees are kept in the disk cache, and envelope never imports it. Lint runs once per Go module,
// and each service gets the results for its directory. No rule runs another family: the findings
// of lint and compat are inputs.
//
// Each rule in contracts/rules gives one verdict per operation, topic or other item. A pass has a
// basis: declared in a contract, or read from what runs. A clause that needs the running service
// is not proven until a test's evidence (internal/rfc/evidence) settles it. A declaration can fail
// any rule, but settles only those that compare declared values. A rule without its input is not
// configured. An unreadable file is a finding, and leaves the rules that need it without a result.
// ci/internal/requirement sums the verdicts up for each of the standard's seven requirements.
//
// internal/rfc/probe tests a running service over HTTP, and knows no contract and no finding.
// internal/app/probe builds its input from flags or a contract. A failed test is a finding of the
// rule whose clause it tests, and the same rule reads the evidence later. The probe and the
// OpenAPI rules take the answers that the standard allows from internal/rfc/refusal.
//
// A service's first contract is also applied to the base branch, so adding the contract makes no
// failure new. An operation that keeps its method and path under another operationId is not new.
// Operations with the same name and route in several documents count as one, and each document must
// pass. If operations share an id, a failed test under that id counts for each of them, and a pass
// counts for none. Text and Markdown show a fault once if more than three operations share it.
// Exceptions, the baseline and the other formats keep one finding for each operation.
package contracts

import _ "embed" // the schema

// Schema is the JSON Schema of contract.yaml, for editors.
//
//go:embed contract.schema.json
var Schema []byte
