"""Finds the evctl binary."""

from __future__ import annotations

import csv
import os
from pathlib import Path

from ._results import StartupError


def find(given: str | os.PathLike[str] | None) -> str:
    """Returns an absolute path, so that PATH is never searched."""
    return os.path.abspath(given or os.environ.get("EVCTL_BINARY") or _installed(Path(__file__).resolve().parents[1]))


def _installed(site: Path) -> Path:
    name = "evctl.exe" if os.name == "nt" else "evctl"
    # pip install --target moves the scripts after it has written RECORD.
    candidates = [site / "bin" / name, site / "Scripts" / name]
    for record in site.glob("evctl-*.dist-info/RECORD"):
        rows = csv.reader(record.read_text(encoding="utf-8").splitlines())
        candidates += [site / row[0] for row in rows if row and Path(row[0]).name == name]
    for candidate in candidates:
        if candidate.is_file():
            return candidate
    raise StartupError(f"the package in {site} has no evctl binary: install the wheel again, or set EVCTL_BINARY to the binary's path")
