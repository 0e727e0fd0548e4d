version: 1
registry: {name: events, dir: schemas}
org: {topics: deploy/topics.yaml}
