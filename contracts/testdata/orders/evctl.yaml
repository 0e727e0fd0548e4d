version: 1
registry: {name: events, dir: schemas}
envelope: {version: 2}
contracts: [contract.yaml]
org: {topics: platform/topics.yaml, replay-requests: [platform/replay.json], adopted: 2026-10-01, approvers: ["@platform"]}
