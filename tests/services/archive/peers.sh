#!/bin/sh
# What `make test-archive` runs: the tests with tag peers, against moto and pyarrow,
# which pip brings into a folder that is removed afterwards.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
python3 -m venv "$dir"
"$dir/bin/pip" install -q 'moto[s3]==5.2.7' flask flask-cors pyarrow
cd tests
AWS_EC2_METADATA_DISABLED=true "$dir/bin/python" - <<'END'
import logging, os, subprocess, sys
from moto.server import ThreadedMotoServer

logging.disable()
server = ThreadedMotoServer("127.0.0.1", port=0)
server.start()
os.environ["EVCTL_MOTO"] = "http://%s:%d" % server.get_host_and_port()
os.environ["EVCTL_PYTHON"] = sys.executable
raise SystemExit(subprocess.call(["go", "test", "-tags", "peers", "-count=1", "-v", "-run", "Peer", "./services/archive"]))
END
