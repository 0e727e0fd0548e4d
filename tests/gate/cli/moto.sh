#!/bin/sh
# What `make test-glue` runs: the script for AWS Glue against moto, an emulator by
# other authors, which pip brings into a folder that is removed afterwards.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m venv "$dir"
"$dir/bin/pip" install -q 'moto[server]==5.2.7'
cd tests
"$dir/bin/python" - <<'END'
import logging, os, subprocess
from moto.server import ThreadedMotoServer

logging.disable()  # a trace for each call that moto lacks
server = ThreadedMotoServer("127.0.0.1", port=0)
server.start()
os.environ["EVCTL_GLUE"] = "http://%s:%d" % server.get_host_and_port()
raise SystemExit(subprocess.call(["go", "test", "-count=1", "-run", "Scripts/glue|TestGluePush", "./gate/cli"]))
END
