version: 1
registry: {name: events, dir: schemas} # a copy of the schemas that orders publishes
envelope: {version: 2}
org: {topics: deploy/topics.yaml}
lint: {packages: [example.com/fulfillment/...]} # the git repository holds other modules too
