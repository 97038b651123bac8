"""A load at a fixed rate, whose latency counts from when a request was due."""
import collections
import csv
import itertools
import statistics
import subprocess
import time
from pathlib import Path

from harness import KV, WAIT_SECONDS, Failure, wait_until


class PacedLoad:
    """kv bench at a fixed rate, until it is stopped."""

    def __init__(self, section, port, rate, *options):
        self.timeline = Path(section.directory, "timeline.log")
        command = [KV, "bench", port, "--rate", rate, "--warmup", "0s", "--duration", "36000s", "--timeline", self.timeline,
                   "--quiet", "--format", "csv", *options]
        self.process = section.enter_context(subprocess.Popen(list(map(str, command)), stdout=subprocess.PIPE, text=True))
        section.callback(self.process.kill)
        wait_until("the load", lambda: self.timeline.exists() and self.timeline.stat().st_size)

    def stop(self):
        """Fails if a reply was an error."""
        time.sleep(1)  # completes the last second of the timeline
        self.process.terminate()
        rows = list(csv.DictReader(self.process.communicate(timeout=WAIT_SECONDS)[0].splitlines()))
        if not rows or int(rows[-1]["errors"]):
            raise Failure(f"the load has met errors: {rows}")

    def seconds(self, measured):
        """The latency histogram of each second whose middle lies in a period, which is a pair of time.time()."""
        began, ended = measured
        histograms = collections.defaultdict(collections.Counter)
        for row in csv.DictReader(self.timeline.read_text().splitlines()):
            if began <= int(row["end_ms"]) / 1000 - 0.5 < ended:
                histograms[row["end_ms"]][int(row["latency_us"])] += int(row["operations"])
        if not histograms:
            raise Failure("the load has not run during a measurement")
        return histograms.values()

    def longest_us(self, measured):
        return max(map(max, self.seconds(measured)))

    def p99_us(self, measured):
        return p99(sum(self.seconds(measured), collections.Counter()))

    def median_p99_us(self, measured):
        return statistics.median(map(p99, self.seconds(measured)))


def p99(histogram):
    latencies = sorted(histogram)
    totals = itertools.accumulate(map(histogram.get, latencies))
    return next(latency for latency, total in zip(latencies, totals) if total >= 0.99 * histogram.total())


def period(action, *parameters):
    began = time.time()
    action(*parameters)
    return began, time.time()
