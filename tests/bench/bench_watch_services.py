"""The measurements of `watch` on clusters that also run HAProxy and a swarm."""

from collections.abc import Iterator

from tests.bench.bench_watch import LARGE, SMALL, TINY_SCHEDULE, Schedule, measure_clusters
from tests.bench.measure import Figure
from tests.bench.watched_lab import ClusterSize

SIZES = (LARGE._replace(services=True), SMALL._replace(services=True))
SCHEDULE = Schedule()
TIMEOUT = 1500  # seconds
LAB = True
TINY = {"SIZES": (ClusterSize(nodes=3, volumes=1, services=True),), "SCHEDULE": TINY_SCHEDULE}


def run() -> Iterator[Figure]:
    return measure_clusters(SIZES, SCHEDULE)
