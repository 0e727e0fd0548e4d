#!/bin/sh
# lint.sh TOOLS: runs the linters and type checkers on the packages in clients/ and on their
# tests. TOOLS is the folder in which .ci/run installs them.
set -eu
tools=$1
cd "$(dirname "$0")/../../.."
PATH=$tools/venv/bin:$tools/node_modules/.bin:$PATH

settings=clients/python/pyproject.toml
set -- clients/python tests/validation/clients/testdata/*.py tests/validation/clients/testdata/peers/*.py tests/journey/testdata/serializer
ruff check --no-cache --config "$settings" "$@"
ruff format --no-cache --config "$settings" --check "$@"
mypy --cache-dir "$tools/mypy" --config-file "$settings" clients/python tests/validation/clients/testdata/*.py tests/journey/testdata/serializer

tsc -p clients/node --typeRoots "$tools/node_modules/@types"
biome check --error-on-warnings --indent-style=space --line-width=140 clients/node tests/validation/clients/testdata/*.js tests/validation/clients/testdata/peers/*.js

sh clients/java/check.sh lint "$tools/java"
