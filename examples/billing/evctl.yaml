version: 1
registry: {name: events, dir: schemas}
compatibility: FULL_ALL
envelope: {version: 2}
org: {topics: deploy/topics.yaml}
