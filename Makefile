# Everything a contributor types. Needs Go >= 1.26, git and make.
export CGO_ENABLED = 0

# Runs a command beside the PostgreSQL that its tests share.
WITH_POSTGRES = go run ./internal/devtools/pgtest/withpostgres

# No target names a file.
.PHONY: $(shell sed -n 's/^\([a-z-]*\):.*/\1/p' Makefile)

# Lists the targets that have a description, under the titles that start with ##@.
help:
	@awk -F ':[^#]*## ' '/^##@/ { printf "%s%s:\n", gap, substr($$0, 5); gap = "\n" } /^[a-z-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile

##@ Daily

build: ## bin/evctl
	go build -o bin/evctl ./cmd/evctl

quick: ## vet and test the packages that differ from main, or from BASE, and their importers
	@$(WITH_POSTGRES) sh tests/quick.sh

check: ## formatting, vet, staticcheck, tidy modules, the exported API, fresh generated files, evctl on itself; ONLY=files or ONLY=analysis runs one half
	@sh tests/check.sh $(ONLY)

test: ## the four uses and every rule, in about five minutes; needs only Go and git
	@sh tests/test.sh short

test-rest: ## the tests that make test does not start; with make test SAMPLE=0, that is all tests
	@$(WITH_POSTGRES) sh tests/test.sh rest

test-all: ## all tests; one that needs a missing program is listed as skipped
	@$(WITH_POSTGRES) sh tests/test.sh all

docs: ## rule lists, rule pages, the reference of commands, evctl.yaml and contract.yaml
	go generate ./...
	go test -vet=off ./ci -run TestRulePages -update
	go run ./cmd/evctl reference > docs/reference/commands.md
	go run ./internal/devtools/schemadoc ci/config/evctl.schema.json > docs/reference/configuration.md
	go run ./internal/devtools/schemadoc contracts/contract.schema.json > docs/reference/contract.md

##@ Install and try

install: ## put evctl into $(go env GOPATH)/bin
	go install -ldflags '-s -w' ./cmd/evctl

demo: build ## the four uses: a pull request, the hook, a producer and the dashboard
	@sh examples/demo.sh bin/evctl bin/dashboard.html

demo-live: ## the example services on PostgreSQL and Kafka, with a handler and the relays killed at the worst moments
	@go -C tests run ./services/live/cmd/live demo $(ARGS)

##@ Release

dist: ## archives, wheels, npm and Debian packages, a jar, and container images in dist/; VERSION and PLATFORMS may be set
	GOFLAGS="$(GOFLAGS) -trimpath" sh packaging/dist.sh

pictures: build ## the pictures of the README, from real output; needs Chromium, cmark-gfm and a font with emoji
	sh tests/delivery/pictures/draw.sh bin/evctl docs/pictures

cross: ## compile for macOS and Windows; make test-all only type-checks them
	GOOS=darwin GOARCH=arm64 go build -o /dev/null ./cmd/evctl
	GOOS=windows GOARCH=amd64 go build -o /dev/null ./cmd/evctl

api: ## list deliberate additions to the API in api/supported.txt
	@go -C tests/support/tools run ./apicheck -C ../../.. -write . golangci

check-api: ## compare the exported Go API with the lists in api/
	@go -C tests/support/tools run ./apicheck -C ../../.. . golangci

##@ Longer tests

race: ## the library, the servers, the probe, ci and all that starts goroutines, under the race detector; needs a C compiler
	@$(WITH_POSTGRES) sh tests/test.sh race

verdicts: ## fail on a changed verdict in the JSON Schema suite or the peers' cases; EVCTL_CORPUS names their folder
	@sh tests/released/verdicts.sh

fuzz: ## each fuzz target for FUZZTIME (default 30s)
	@sh tests/fuzz.sh $${FUZZTIME:-30s}

fuzz-long: ## millions of comparisons of the compiled validator with the libraries; takes hours
	cd tests && EVCTL_DOCUMENTS=2000 go test ./validation/validator -run TestProgramsAgree -rapid.checks=10000 -timeout 12h -v

laws: ## each law of JSON Schema compatibility for LAWS (default 20,000) generated schemas; takes an hour
	cd tests && go test ./schemas/jsonschema/laws -run Test -rapid.checks=$${LAWS:-20000} -timeout 12h -v

soak: ## the same under ten minutes of load, with 100 kills; for example ARGS='-duration 1m -kills 10 -seed 2 -no-dedup'
	@go -C tests run ./services/live/cmd/live soak $(ARGS)

probe-trials: ## probe each server with one defect 20 times, a race 100 times, and the example services 50 times
	EVCTL_PROBE_RUNS=20 go -C tests test -tags trials -count=1 -timeout 30m -v ./services/probe
	EVCTL_PROBE_RUNS=50 go -C tests test -count=1 -timeout 30m ./services/probe/examples

server-trials: ## the registry server under races on 1,000 subjects and 100 crashes of each kind; takes minutes
	go -C tests test -count=1 -timeout 60m -v ./schemas/server -subjects 1000 -kills 100

##@ Tests beside other programs

test-broker: ## evctl validate on a real Kafka broker, with TLS and SASL; Maven brings it, Java runs it
	@sh tests/validation/kafka/broker.sh

test-relay: ## the order of a busy aggregate on two real Kafka brokers, with refused records and changes of the leader
	@BROKER_NODES=2 sh tests/validation/kafka/broker.sh -run RelayBusy ./services/pavedroad/outbox

test-packages: ## the installed packages for Python, Node.js and Java on a real Kafka broker, with 20 kills of each child; see tests/validation/clients/peers.sh
	@sh tests/validation/clients/peers.sh sh tests/validation/kafka/broker.sh -timeout 30m -run BrokerKills ./validation/clients

test-archive: ## evctl archive on moto, an S3 emulator, and its files in pyarrow; pip brings both
	@sh tests/services/archive/peers.sh

test-replay: ## topic to archive to topic on a real Kafka broker, with 20 kills each of evctl archive and evctl replay
	@sh tests/validation/kafka/broker.sh -timeout 30m -run 'BrokerKills|BrokerDeleted' ./services/replay

test-rebuild: ## billing, rebuilt from an archive as docs/operations/rebuild.md says, on a real Kafka broker
	@sh tests/validation/kafka/broker.sh ./services/rebuild

test-debezium: ## the ledger example's connector in Kafka Connect with Debezium; Maven brings them, Java runs them
	cd tests && go test -tags debezium -count 1 -v -run 'TestLedgerConnector|TestLostSlot' ./services/debezium

failover: ## cut a PostgreSQL standby off under load and promote it, with the ledger example, Debezium and a consumer; needs what test-debezium needs
	cd tests && go test -tags debezium -count 1 -v -run TestFailover ./services/debezium

test-glue: ## the client of AWS Glue against moto, an emulator; pip brings it
	@sh tests/gate/cli/moto.sh

test-registry: ## pull, check, push and validate against the empty, disposable registry at REGISTRY=http://127.0.0.1:PORT
	cd tests && EVCTL_TEST_REGISTRY=$${REGISTRY:?name the registry} go test -count 1 -v -run TestJourney ./gate/cli

test-clients: ## evctl registry serve with the Go, Python and Node clients, which it downloads; needs npm and a C compiler
	cd tests && go test -tags clients -count 1 -v ./schemas/server/clients

test-catalog: ## the lint catalogue against 130 libraries, which it downloads: minutes the first time
	cd tests/gate/catalog && go test -v .

test-jvm-catalog: ## the catalogue of Java and Kotlin frameworks against their jars, which Maven downloads
	go test -tags jars -count 1 -timeout 30m -v ./lint/jvm/internal/frameworks

test-ci-image: ## a job in the image for CI; needs root and mmdebstrap, which downloads Debian's packages
	cd tests && go test -tags peers -count 1 -v -run TestCIImage ./delivery/dist

##@ Benchmarks and measurements

bench: ## ratios against peers, for benchstat
	go test -run '^$$' -bench FullAll -benchtime 1x ./compat/jsonschema
	cd tests && go test -tags bench -run '^$$' -bench . -count 6 ./...

bench-archive: ## evctl archive beside kcat and zstd on a real Kafka broker, and its memory at ten times the records; ARGS='-records 100000' is smaller
	@sh tests/validation/kafka/broker.sh -timeout 60m -run Broker ./services/archive $(ARGS)

bench-replay: ## evctl replay beside kcat -P on a real Kafka broker, its rate limit and its memory; RECORDS=200000 is smaller
	@sh tests/validation/kafka/broker.sh -timeout 60m -run BrokerSpeed ./services/replay

bench-packages: ## CPU time of the packages for Python, Node.js and Java beside HTTP and native validators; needs what test-packages needs
	@sh tests/validation/clients/peers.sh go -C tests test -tags peers -count 1 -timeout 30m -v -run TestCost ./validation/clients $(ARGS)

bench-proto: ## evctl check beside buf breaking on real commits of two public repositories; fetches buf and both
	@sh tests/schemas/protobuf/bench.sh

bench-lint: ## evctl lint and the hook beside go vet, on repositories that tests/gate/lint/fetch.sh gets and on this one; EVCTL_LINT_PEERS=1 adds staticcheck, and EVCTL_LINT_OTHER=PATH another evctl; takes up to an hour
	cd tests && go test -tags corpus -count 1 -timeout 3h -v -run CorpusBench ./gate/lint

bench-lint-python: ## evctl lint and the hook beside compileall and mypy, on a labelled Python service that tests/gate/lint/fetch.sh gets
	cd tests && go test -tags corpus -count 1 -v -run CorpusPythonCost ./gate/lint

bench-scale: ## time and memory of the commands on exceptions and the baseline at ten times the size; takes minutes
	cd tests && go test -run '^$$' -bench . -benchtime 1x -timeout 60m ./gate/scale

bench-pavedroad: ## the library on PostgreSQL: the relay beside watermill's forwarder, its latency, the middleware beside plain SQL
	go test -p 1 -run '^$$' -bench . ./pavedroad/...
	cd tests && go test -p 1 -run '^$$' -bench . -benchtime 5x ./services/pavedroad/...

bench-outbox: ## the outbox's size over time at the highest insert rate, with the relay and then the pruner; DURATION (default 10m) for each
	go -C tests test -tags trials -count=1 -timeout 0 -v -run TestGrowth ./services/pavedroad/outbox -duration $${DURATION:-10m}

bench-server: ## the registry server beside a bare handler and the command in EVCTL_BENCH_PEER, and with ten times the subjects
	go -C tests test -run '^$$' -bench . -benchtime 1x ./schemas/server

corpus: ## measure against the corpus; EVCTL_CORPUS is the absolute path of its folder
	@: "$${EVCTL_CORPUS:?name the folder of the corpus}"
	go test -tags corpus -count 1 -timeout 60m -v -run Corpus ./...
	cd tests && go test -tags corpus -count 1 -timeout 60m -v -run Corpus ./...

lint-corpus: ## check the recall of evctl lint on labelled repositories, which tests/gate/lint/fetch.sh gets; EVCTL_LINT_PEERS=1 adds go vet and staticcheck
	cd tests && go test -tags corpus -count 1 -timeout 60m -v -run CorpusLint ./gate/lint
	cd tests && go test -tags corpus -count 1 -v -run Corpus ./gate/sqltext
