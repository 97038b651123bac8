"""Keeps each section's result, with the commit and the machine that it is of."""
import hashlib
import json
import os
import platform
import re
from pathlib import Path
from typing import NamedTuple

from harness import KV, ROOT, run

PRODUCT = ["kv", ".mvn", "pom.xml", "kv-*/pom.xml", "kv-*/src/main/*"]


class Result(NamedTuple):
    text: str
    commit: str
    machine: str


def git(*arguments):
    return run("git", "-C", ROOT, *arguments, "--", *PRODUCT).strip()


def digest(text):
    return hashlib.sha256(text.encode()).hexdigest()[:12]


def difference_from_commit():
    """Why the measured program is not that of the checked-out commit, or None."""
    if Path(KV).resolve() != ROOT / "kv":
        return "KV names another launcher"
    if os.environ.get("KV_JAVA_OPTS"):
        return "KV_JAVA_OPTS is set"
    return "the product's sources have uncommitted changes" if git("status", "--porcelain") else None


def product_hash():
    """Of the sources and the launcher, or None if the measured program is not that of a commit."""
    return None if difference_from_commit() else digest(git("ls-files", "--stage"))


def commit():
    """The last that has changed the product, so that results before and after a commit of docs name the same."""
    return git("log", "-1", "--format=%H")[:8]


def machine():
    model = re.search(r"model name\s*: (.*)", Path("/proc/cpuinfo").read_text())
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    return f"{len(os.sched_getaffinity(0))} cores ({model[1] if model else platform.machine()}) with {memory:.0f} GiB"


def file_of(product, section, settings):
    return ROOT / "target/benchmarks" / product / f"{section}-{digest(json.dumps(settings))}.json"


def load(file):
    return Result(**json.loads(file.read_text()))


def save(file, result):
    file.parent.mkdir(parents=True, exist_ok=True)
    partial = file.with_suffix(".new")
    partial.write_text(json.dumps(result._asdict()))
    partial.replace(file)
