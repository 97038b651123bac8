"""The programs that a build is compared with, and their names in the tables."""
import os
import re
import shutil
from pathlib import Path
from typing import NamedTuple

from harness import Failure, find, run

PEER_VERSIONS = {"valkey": "9.1", "redis": "8.8"}
UNNAMED = "Another build"


class Program(NamedTuple):
    name: str
    path: str


def peer(kind, program):
    path = shutil.which(program)
    version = find(r"v=(\S+)", run(path, "--version"))[0] if path else "none"
    if not version.startswith(PEER_VERSIONS[kind] + "."):
        raise Failure(f"{kind.title()} {PEER_VERSIONS[kind]} is needed, but found {version}. Install it from conda-forge and give --{kind} PATH")
    return Program(f"{kind.title()} {version}", os.path.abspath(path))


def build(launcher):
    """Named by the commit of its checkout, or by the one with which its directory's name ends."""
    path = Path(launcher).resolve()
    if (path.parent / ".git").exists():
        name = run("git", "-C", path.parent, "describe", "--always", "--abbrev=8", "--dirty").strip()
    else:
        name = match[0] if (match := re.search(r"\b[0-9a-f]{7,40}$", path.parent.name)) else UNNAMED
    return Program(name, str(path))


def require_class_cache(launcher):
    """Without its cache, a build starts and warms up more slowly than it does for its users."""
    root = Path(launcher).resolve().parent
    for cache in (root / "kv.aot", root / "kv-cli/target/kv.aot"):
        if cache.exists() and cache.stat().st_size == 0:
            raise Failure(f"the class cache {cache} is empty. Delete it, so that the launcher creates it again")
