version: 1
registry: {name: events, dir: schemas}
compatibility: FULL_ALL
envelope: {version: 2, events: ["events/*.ndjson"]}
org: {topics: deploy/topics.yaml}
lint: {packages: [example.com/ledger/...]} # the git repository holds other modules too
