"""Puts results into the marked blocks of the docs, and into the README's table."""
import re

from harness import ROOT, Failure, find, rows_of, table
from topologies import COLUMNS

PAGES = [
    ROOT / "docs/reference/benchmarks.md",
    ROOT / "docs/internals/benchmarking.md",
    ROOT / "docs/internals/performance.md",
]
README = ROOT / "README.md"
VERSIONS = ROOT / "docs/operate/upgrade.md"
README_WORDS = 700
BLOCK = re.compile(r"<!-- tables: (\S+) -->\n(.*?)<!-- end -->", re.S)
ORIGIN = re.compile(r"^Section `\S+`, measured at commit (\w+) on (.*)\.$", re.M)


def with_block(page, name, text):
    return BLOCK.sub(lambda block: f"<!-- tables: {name} -->\n\n{text}\n\n<!-- end -->" if block[1] == name else block[0], page)


def with_versions(text):
    """Names a released commit by its version."""
    for version, commit in re.findall(r"^\| (\d+\.\d+) \| ([0-9a-f]+) \|", VERSIONS.read_text(), re.M):
        text = re.sub(rf"\b{commit}\w*", f"Trivet {version}", text)
    return text


def summary(page):
    """Names a commit only if every block with figures does."""
    origins = [ORIGIN.search(text) for name, text in BLOCK.findall(page) if name != "summary" and text.strip()]
    if all(origins) and len({origin[1] for origin in origins}) == 1:
        return f"All figures are of commit {origins[0][1]}. The line below each table names its commit and machine."
    return "The figures are of several commits. The line below each table names its commit and machine."


def write(name, result):
    path = next((path for path in PAGES if name in dict(BLOCK.findall(path.read_text()))), None)
    if not path:
        raise Failure(f"no page has the block <!-- tables: {name} -->")
    page = with_block(path.read_text(), name, f"{with_versions(result.text)}\n\nSection `{name}`, measured at commit {result.commit} on {result.machine}.")
    path.write_text(with_block(page, "summary", summary(page)))
    if name == "topologies":
        write_readme(result)


def write_readme(result):
    rows = [[load, *(cell.split()[0] for cell in cells)] for load, *cells in rows_of(result.text)]
    peer, = find(r"(Valkey [\d.]+)", result.text)
    cores, = find(r"(\d+) cores", result.machine)
    version, = find(r"<version>(.*?)</version>", (ROOT / "pom.xml").read_text())
    method = f"Warm throughput relative to one {peer}, on one {cores}-core machine with `appendfsync everysec` (version {version}):"
    text, count = re.subn(r"(?s)(?<=## Performance\n\n).*?\|(?=\n\n)", lambda _: table(method, COLUMNS, rows), README.read_text())
    if count != 1:
        raise Failure("the README has no table under the heading Performance")
    if len(text.split()) > README_WORDS:
        raise Failure(f"the README would have {len(text.split())} words. Shorten it to {README_WORDS}, and repeat the command")
    README.write_text(text)
