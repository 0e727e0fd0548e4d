#!/bin/sh
# lint.sh TOOLS: runs the linters and type checkers on the Python and TypeScript clients
# and on their tests. TOOLS is the folder in which .ci/run installs them.
set -eu
tools=$1
cd "$(dirname "$0")/../.."
PATH=$tools/venv/bin:$tools/node_modules/.bin:$PATH

settings=examples/clients/pyproject.toml
set -- examples/clients/*.py tests/clients/testdata/*.py
ruff check --no-cache --config "$settings" "$@"
ruff format --no-cache --config "$settings" --check "$@"
mypy --cache-dir "$tools/mypy" --config-file "$settings" "$@"

set -- examples/clients/*.ts tests/clients/testdata/*.ts
tsc --noEmit --strict --erasableSyntaxOnly --skipLibCheck --module nodenext --typeRoots "$tools/node_modules/@types" --types node "$@"
biome check --error-on-warnings --indent-style=space --line-width=140 "$@"
