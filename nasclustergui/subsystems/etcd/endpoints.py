"""etcd as an endpoint, and how its probes run."""

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.probes import Endpoint, Probe, ProbeLevel, ProbeSite
from nasclustergui.core.profile import Profile
from nasclustergui.core.store_probes import StoreProbe, read_through_any
from nasclustergui.subsystems.etcd.model import EtcdState

if TYPE_CHECKING:
    from nasclustergui.remote.etcd.client import EtcdClient


def endpoints(state: EtcdState, profile: Profile) -> Iterator[Endpoint]:
    nodes_by_url = {
        member.endpoint: member.node for member in state.members if member.healthy and not member.is_learner
    }
    if state.members_require_root:
        nodes_by_url = dict.fromkeys(profile.etcd.endpoints, "")
    yield Endpoint(
        "etcd/api",
        _("Key-value store"),
        "etcd",
        probes=tuple(_probes(state, nodes_by_url)) if nodes_by_url else (),
        explained_by=("etcd/leader", "etcd/alarm/", "etcd/read"),
        open_action_id="config.members",
    )


def _probes(state: EtcdState, nodes_by_url: Mapping[str, str]) -> Iterator[Probe]:
    advice = _("Check etcd's log and its disk, and the network between the peer ports (usually 2380).")
    for url, node in nodes_by_url.items():
        yield Probe(
            StoreProbe.READ,
            _("The etcd member at {url}").format(url=url),
            {"url": url},
            site=ProbeSite.MANAGER,
            node=node,
            has_fallback=True,
            advice=advice,
        )
    # A fault of another member than the leader must not look as if nothing could be written.
    leader_url = state.leader.endpoint if state.leader is not None else ""
    first, *others = sorted(nodes_by_url, key=lambda url: url != leader_url)
    yield Probe(StoreProbe.ALARMS, _("The etcd database"), {"url": first}, ProbeLevel.ACCESS, ProbeSite.MANAGER)
    yield Probe(
        StoreProbe.ROUND_TRIP,
        _("The etcd database"),
        {"url": first, "read_urls": others or [first]},
        ProbeLevel.ROUND_TRIP,
        ProbeSite.MANAGER,
        advice=advice,
    )


def run_probe(client: EtcdClient, probe: Probe, timeout: float, job: Job) -> None:
    url = probe.arguments["url"]
    if probe.kind == StoreProbe.READ:
        client.probe_read(url, timeout, job)
    elif probe.kind == StoreProbe.ALARMS:
        client.probe_alarms(url, timeout, job)
    else:
        client.probe_write(url, timeout, job)
        read_through_any(probe.arguments["read_urls"], client.probe_read, timeout, job)
