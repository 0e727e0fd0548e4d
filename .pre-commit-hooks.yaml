# For https://pre-commit.com. `evctl` builds itself on first use; `evctl-system`
# runs the evctl on PATH and starts at once. Both run on every commit: a schema
# can have any file name, and pre-commit's file filters never match a deletion.
- id: evctl
  name: evctl check
  description: Check the event contracts that a commit touches.
  entry: evctl check --staged
  language: golang
  pass_filenames: false
  require_serial: true
  always_run: true
- id: evctl-system
  name: evctl check
  description: Check the event contracts that a commit touches, with the evctl on PATH.
  entry: evctl check --staged
  language: system
  pass_filenames: false
  require_serial: true
  always_run: true
