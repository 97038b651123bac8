"""The floor and the target of a measurement, as columns of a table."""
import statistics
from typing import NamedTuple

from harness import ratio

COLUMNS = ["Floor", "Target", "Verdict"]


class Goal(NamedTuple):
    """The target is better than the floor, which tells whether more or less is better."""
    floor: float
    target: float

    def cells(self, value):
        """Judges the value as it is printed, with two decimals."""
        sign = 1 if self.target > self.floor else -1
        met = sum(sign * round(value, 2) >= sign * bound for bound in self)
        return [f"{self.floor:g}", f"{self.target:g}", ["**missed**", "floor met", "target met"][met]]

    def ratio_cells(self, pairs):
        """The ratio of each round's pair, and the verdict on the median."""
        pairs = list(pairs)
        return [ratio(pairs), *self.cells(statistics.median(a / b for a, b in pairs))]
