"""What the probes of etcd and Consul have in common.

Their round trip is a write whose condition cannot hold. It is replicated and synced like any other, but stores no key,
so no listing, history or watch shows it, and there is nothing to clean up. It stays in the Raft log until the store's
next snapshot, which is why it is small.
"""

from collections.abc import Callable, Sequence
from contextlib import suppress
from enum import StrEnum

from nasclustergui.core.job import Job
from nasclustergui.core.probes import ProbeFailed

PROBE_KEY = "/cluster/probe"
PROBE_VALUE = b"nascluster-probe" * 128  # More than an Ethernet packet.


class StoreProbe(StrEnum):
    """The kinds of probes that a store's manager runs."""

    READ = "store.read"
    ALARMS = "store.alarms"
    ROUND_TRIP = "store.round_trip"


def read_through_any(members: Sequence[str], read: Callable[[str, float, Job], None], timeout: float, job: Job) -> None:
    """Try the members in turn, as a client would, and raise the last one's ProbeFailed if none responds."""
    share = timeout / len(members)
    for member in members[:-1]:
        with suppress(ProbeFailed):
            read(member, share, job)
            return
    read(members[-1], share, job)
