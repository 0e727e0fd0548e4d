version: 1
registry: {name: events, dir: schemas}
envelope: {version: 2, events: ["events/*.ndjson"]}
org: {topics: deploy/topics.yaml}
lint: {packages: [example.com/orders/...]} # the git repository holds other modules too
