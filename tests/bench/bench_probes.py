"""What the probes add to watching a cluster and to `status`, compared with the last release without them."""

from collections.abc import Iterator

from tests.bench.bench_watch import LARGE, TINY_SCHEDULE, Baseline, Schedule, measure_clusters
from tests.bench.measure import Figure
from tests.bench.watched_lab import ClusterSize

WITHOUT_PROBES = Baseline("883ae109", cpu_goal=1.25, status_goal=1.2, status_goal_size=LARGE)
SIZES = (LARGE,)
SCHEDULE = Schedule()
TIMEOUT = 900  # seconds
LAB = True
TINY = {"SIZES": (ClusterSize(nodes=3, volumes=1),), "SCHEDULE": TINY_SCHEDULE}


def run() -> Iterator[Figure]:
    return measure_clusters(SIZES, SCHEDULE, WITHOUT_PROBES)
