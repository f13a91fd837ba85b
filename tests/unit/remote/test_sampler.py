"""The metrics sampler against in-process SSH servers that run the real loop in a real shell."""

import math
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path

import pytest

from nasclustergui.core.errors import Cancelled, Unreachable
from nasclustergui.core.job import Job
from nasclustergui.core.metrics import NodeMetricsSample
from nasclustergui.remote.sampler import MISSES_BEFORE_PROBE, Sampler, sample_once
from nasclustergui.remote.ssh.link import LinkState
from nasclustergui.remote.ssh.nodes import SshNodes
from tests.support.ssh_server import FakeCredentials, FakeSshd, profile_of, wait_for

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")


class SampledCluster:
    """Servers, nodes and a sampler that takes ten samples per second."""

    def __init__(self, tmp_path: Path, *servers: FakeSshd) -> None:
        self.servers = servers
        (tmp_path / "known").write_text("".join(s.known_hosts() for s in servers))
        profile = profile_of(tmp_path / "known", *(s.node(f"nas-{n}") for n, s in enumerate(servers, 1)))
        self.nodes = SshNodes(profile, FakeCredentials(password="right"))
        self.samples: list[tuple[str, NodeMetricsSample]] = []
        self.sampler = Sampler(self.nodes, 0.1, lambda name, sample: self.samples.append((name, sample)))

    def count(self, name: str) -> int:
        return sum(node == name for node, _sample in self.samples)

    def stop(self) -> None:
        self.sampler.stop()
        self.nodes.close()
        for server in self.servers:
            server.stop()


@pytest.fixture
def cluster(tmp_path: Path) -> Iterator[Callable[..., SampledCluster]]:
    clusters: list[SampledCluster] = []

    def make(*servers: FakeSshd) -> SampledCluster:
        clusters.append(SampledCluster(tmp_path, *servers))
        return clusters[-1]

    yield make
    for sampled in clusters:
        sampled.stop()


def test_samples_and_facts_use_one_session(cluster: Callable[..., SampledCluster]) -> None:
    sshd = FakeSshd()
    sampled = cluster(sshd)
    assert sampled.sampler.feeds["nas-1"].sample is None
    sampled.sampler.start()
    wait_for(lambda: sampled.count("nas-1") >= 4)
    first, *_between, last = [sample for _name, sample in sampled.samples]
    assert math.isnan(first.cpu_percent)
    assert 0 <= last.cpu_percent <= 100
    assert last.memory_total > 0
    assert last.filesystems == first.filesystems
    assert sampled.sampler.feeds["nas-1"].sample is not None
    assert sampled.sampler.feeds["nas-1"].missed_replies == 0
    assert sampled.sampler.feeds["nas-1"].facts.kernel
    assert (len(sshd.lines), sshd.peak) == (1, 1)


def test_unresponsive_node_does_not_delay_others(cluster: Callable[..., SampledCluster]) -> None:
    good = FakeSshd()
    mute = FakeSshd(mute=True)
    sampled = cluster(mute, good)
    sampled.sampler.start()
    wait_for(lambda: sampled.count("nas-2") >= 4)
    assert sampled.sampler.feeds["nas-1"].missed_replies >= MISSES_BEFORE_PROBE
    assert sampled.count("nas-1") == 0


def test_sampling_resumes_after_reconnect(cluster: Callable[..., SampledCluster]) -> None:
    sshd = FakeSshd()
    sampled = cluster(sshd)
    sampled.sampler.start()
    wait_for(lambda: sampled.count("nas-1") >= 2)
    sshd.cut()
    wait_for(lambda: sampled.nodes.link_info("nas-1").state is not LinkState.ONLINE)
    before = sampled.count("nas-1")
    wait_for(lambda: sampled.count("nas-1") >= before + 3)
    assert sampled.sampler.feeds["nas-1"].missed_replies == 0


def test_stop_ends_remote_loop(cluster: Callable[..., SampledCluster]) -> None:
    sshd = FakeSshd()
    sampled = cluster(sshd)
    sampled.sampler.start()
    wait_for(lambda: sampled.samples)
    sampled.sampler.stop()
    wait_for(lambda: sshd.sessions == 0)
    assert not any(t.name == "sampler" for t in threading.enumerate())


def test_sample_once(cluster: Callable[..., SampledCluster]) -> None:
    sshd = FakeSshd()
    sampled = cluster(sshd)
    sample = sample_once(sampled.nodes["nas-1"])
    assert 0 <= sample.cpu_percent <= 100
    assert sample.receive_rate >= 0
    wait_for(lambda: sshd.sessions == 0)


def test_sample_once_fails_when_cancelled_or_unreachable(cluster: Callable[..., SampledCluster]) -> None:
    sshd = FakeSshd()
    sampled = cluster(sshd)
    job = Job("t")
    job.cancel()
    with pytest.raises(Cancelled):
        sample_once(sampled.nodes["nas-1"], job=job)
    sshd.refuse()
    wait_for(lambda: sampled.nodes.link_info("nas-1").state is not LinkState.ONLINE)
    with pytest.raises(Unreachable):
        sample_once(sampled.nodes["nas-1"])
