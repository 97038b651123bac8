"""The sections whose setups belong to integration tests, which print the rows."""
import re

from harness import ROOT, Failure, run, table


def measure(method, test, *properties):
    output = run("mvn", "-B", "-q", "-f", ROOT, "-Dquick", "test", "-pl", "integration-tests", "-am", f"-Dtest={test}",
                 "-Dsurefire.failIfNoSpecifiedTests=false", "-Dtrivet.compilerLevel=4", *properties)
    rows = re.findall(r"(?m)\| (.+) \| (.+) \|$", output)
    if not rows:
        raise Failure(f"{test} printed no figures:\n{output}")
    return table(method, ["Measurement", "Result"], rows)


def sites(_):
    method = "Four nodes at three sites, in network namespaces with round trips of 80 ms and 10 ms of jitter, once. It needs root:"
    return measure(method, "SitesIT#clusterThatIsStretched*")


def tiering(section):
    megabytes = section.size(2048, 256)
    method = (f"One shard with two copies, {megabytes:,} MiB of random 4 KiB values and `tier-local-size {megabytes // 16}mb`, once."
              " SeaweedFS shares the machine, behind a proxy that adds 20 ms:")
    return measure(method, "TierFiguresIT", f"-Dtrivet.tier.mb={megabytes}")
