"""What a client gets from a share: as the application sets it up, with stock settings, and from a single server.

The servers take turns in each round, and the medians are compared. The rounds are repeated with a delay between the
nodes. The client is the one of `share benchmark`; it runs on the serving node.
"""

from collections.abc import Iterator, Mapping, Sequence
from statistics import median

from nasclustergui.subsystems.share.benchmark.text import rate_text, workload_title
from nasclustergui.subsystems.share.model.benchmark import ProtocolRates, ShareBenchmarkSettings, ShareWorkload
from tests.bench.measure import Figure
from tests.bench.share_servers import OFFICE, OURS, PLAIN, STOCK, ShareServer, measure_in_turns, start_servers
from tests.lab.cluster import Lab
from tests.lab.delay import delayed_links
from tests.lab.requirements import unavailable_reason
from tests.tools.stale_labs import process_lab_name

NAME = process_lab_name("bench")
SETTINGS = ShareBenchmarkSettings(file_size_mib=128, small_files=200)
ROUNDS = 3
DELAY_SECONDS = 0.001  # Added to the round trip
LAB = True
TIMEOUT = 3600
TINY = {"SETTINGS": ShareBenchmarkSettings(file_size_mib=1, small_files=10, entries=10), "ROUNDS": 1}

Results = Mapping[ShareServer, Sequence[ProtocolRates]]  # one entry for each round


def run() -> Iterator[Figure]:
    if reason := unavailable_reason():
        raise RuntimeError(reason)
    with Lab.up(nodes=3, name=NAME, disks=1, disk_mb=4096, etcd=False, shares_installed=True) as lab:
        start_servers(lab)
        yield from compare(lab)


def compare(lab: Lab) -> Iterator[Figure]:
    direct = measure_in_turns(lab, [OURS, STOCK, OFFICE, PLAIN], SETTINGS, ROUNDS)
    yield from figures(direct, condition="")
    with delayed_links(lab, DELAY_SECONDS):
        delayed = measure_in_turns(lab, [OURS, STOCK, OFFICE], SETTINGS, ROUNDS)
    yield from figures({**direct, **delayed}, condition=f", {DELAY_SECONDS * 1000:g} ms")


def figures(results: Results, condition: str) -> Iterator[Figure]:
    for protocol in OURS.clients:
        for workload in ShareWorkload:
            yield figure(results, OURS, protocol, workload, condition)
    yield figure(results, OFFICE, "smb", ShareWorkload.LISTING, f"{condition}, office profile")


def figure(results: Results, server: ShareServer, protocol: str, workload: ShareWorkload, condition: str) -> Figure:
    rates = {each: [run[protocol][workload] for run in results[each]] for each in (server, STOCK, PLAIN)}
    ours, stock, plain = map(median, rates.values())
    ratios = [own / other for own, other in zip(rates[server], rates[STOCK], strict=True)]
    goal = 1 if workload.is_sequential or workload is ShareWorkload.RANDOM_WRITE else 2
    spread = f"rounds {min(ratios):.2f}–{max(ratios):.2f} ×"
    absolute = " / ".join(rate_text(workload, rate) for rate in (ours, stock, plain))
    return Figure(
        title=f"{protocol.upper()}{condition}: {workload_title(workload)} / stock settings",
        value=f"{ours / stock:.2f} ×",
        goal=f"≥ {goal} ×",
        met=ours >= goal * stock,
        detail=f"{spread}; {ours / plain:.3f} × the single server; {absolute}",
    )
