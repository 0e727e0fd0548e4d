version: 1
registry: {name: events, dir: schemas}
compatibility: FULL_ALL
envelope: {version: 2}
org: {topics: deploy/topics.yaml}
lint: {packages: [example.com/billing/...]} # the git repository holds other modules too
