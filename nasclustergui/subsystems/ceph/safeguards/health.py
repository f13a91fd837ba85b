"""The warnings about nodes that lack a safeguard."""

from collections.abc import Iterable, Iterator
from dataclasses import replace

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.machines.lvm_filter import LVM_CONFIGURATION, LvmFilterState
from nasclustergui.subsystems.ceph.model import CephHost, CephState
from nasclustergui.subsystems.ceph.safeguards.port_filter import cluster_filter, guarded_hosts, updated_filter


def safeguard_problems(state: CephState) -> Iterator[Problem]:
    yield from port_problems(state)
    if hosts := [host for host in guarded_hosts(state.hosts) if host.safeguards.needs_crash_key]:
        title = _("Crashes of Ceph's daemons on {nodes} are not reported")
        yield _problem("crash-key", title, hosts, _("ceph-crash has no key."))
    yield from _lvm_problems(state)


def port_problems(state: CephState) -> Iterator[Problem]:
    guarded = guarded_hosts(state.hosts)
    if hosts := [host for host in guarded if not host.safeguards.is_filter_loaded]:
        text = _("The nftables table that admits only the nodes and the named clients is not loaded.")
        yield _problem("open-ports", _("Ceph's ports on {nodes} are not restricted"), hosts, text)
    elif saved := cluster_filter(state):
        wanted = updated_filter(state, saved)
        if hosts := [host for host in guarded if not host.safeguards.enforces(wanted)]:
            text = _("It lacks an address of a node or a client, or has one that no node uses any more.")
            yield _problem("port-filter", _("The filter for Ceph's ports on {nodes} is outdated"), hosts, text)


def _lvm_problems(state: CephState) -> Iterator[Problem]:
    title = _("LVM on {nodes} can hang while Ceph is down")
    text = _("It reads the RBD devices of failover volumes. OSDs could then be neither started nor replaced.")
    readable = [host for host in state.hosts if not host.error]
    if hosts := [host for host in readable if host.safeguards.lvm_filter is LvmFilterState.MISSING]:
        yield _problem("lvm-filter", title, hosts, text)
    if hosts := [host for host in readable if host.safeguards.lvm_filter is LvmFilterState.TAKEN]:
        advice = _("Both filters in {path} are set by hand. Start one with {pattern}, and let it accept no RBD device.")
        yield replace(
            _problem("own-lvm-filter", title, hosts, text),
            advice=(advice.format(path=LVM_CONFIGURATION, pattern='"r|^/dev/rbd|"'),),
            action=Action("ceph.health", subject="", label=_("Show details")),
        )


def _problem(name: str, title: str, hosts: Iterable[CephHost], text: str) -> Problem:
    return Problem(
        key=f"ceph/safeguards/{name}",
        severity=Severity.WARN,
        title=title.format(nodes=summarize_names(host.node for host in hosts)),
        text=text,
        advice=(_("Update the cluster (“cluster upgrade”)."),),
        action=Action("cluster.update", subject="", label=_("Update cluster…")),
        subject="Ceph",
    )
