"""Check that a node would boot and start its running services again, with everything that they depend on."""

from collections.abc import Iterator, Sequence
from functools import partial

from nasclustergui.cluster.reboot.boot_dependencies import (
    BOOT_TARGETS,
    LOCAL_FILE_SYSTEMS,
    BootDependency,
    BootInspector,
    unit_dependency,
)
from nasclustergui.cluster.reboot.boot_readiness import not_started_title
from nasclustergui.cluster.reboot.probe import MIN_FREE_BYTES, MIN_FREE_INODES
from nasclustergui.cluster.reboot.ssh_login import SSH_UNITS, check_ssh_login
from nasclustergui.core.dependencies import BrokenChain, find_broken_chains
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.impact import FailureEffect, Harm
from nasclustergui.core.job import Job
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.scripts import run_tagged_script
from nasclustergui.remote.node import Node

# Services that the cluster relies on, but that the scan for cluster daemons does not list.
_SUPPORTING_SERVICES = (
    "ssh",
    "sshd",
    "smb",
    "smbd",
    "winbind",
    "nfs-server",
    "drbd",
    "containerd",
    "prometheus-alertmanager",
    "grafana-server",
    "loki",
    "nascluster-*",
)


def check_next_start(node: Node, daemon_units: Sequence[str], job: Job) -> list[FailureEffect]:
    """Check the boot, these units, the active supporting services, and all that they need. Raises NasError."""
    patterns = [unit.replace("\\", "?") for unit in daemon_units]  # A backslash is special in a pattern.
    patterns += [f"{name}.service" for name in _SUPPORTING_SERVICES]
    script = load_compact_script("reboot", "analyze.sh", "next_start_node.sh")
    tags = run_tagged_script(node, job, script, str(MIN_FREE_BYTES), str(MIN_FREE_INODES), *patterns)
    effects = list(_node_effects(node.name, tags))
    if "systemd" in tags:
        services = tags.get("unit", [])
        inspector = BootInspector(node, job, services=services, units_in_cycles=tags.get("cycle", ()))
        effects += _dependency_effects(node.name, inspector, services)
        for unit in services:
            if unit in SSH_UNITS:
                effects += check_ssh_login(node, unit, job)
    return effects


def _node_effects(node: str, tags: dict[str, list[str]]) -> Iterator[FailureEffect]:
    if packages := tags.get("unconfigured"):
        yield FailureEffect(
            Harm.UNKNOWN,
            _("Packages on {node} are not fully installed").format(node=node),
            _("dpkg has not finished with {packages}.").format(packages=summarize_names(packages)),
            _("Run “dpkg --configure -a” on the node, or reinstall or remove those packages."),
        )
    for path in tags.get("full", ()):
        title = _("{path} on {node} has no space or no inodes left").format(path=path, node=node)
        text = _("Its services may not start again.")
        yield FailureEffect(Harm.OUTAGE, title, text, _("Fix this first, then repeat the check."))
    for unit, state in map(str.split, tags.get("login_disabled", ())):
        text = _("The unit is running, but its state is “{state}”.").format(state=state)
        yield FailureEffect(Harm.OUTAGE, not_started_title(unit, node), text, _("Enable the unit."))


def _dependency_effects(node: str, inspector: BootInspector, services: Sequence[str]) -> Iterator[FailureEffect]:
    """Report each fault once. The local file systems are mounted first, before the network is up."""
    chains = [
        *find_broken_chains([LOCAL_FILE_SYSTEMS], partial(inspector.inspect, has_network=False)),
        *find_broken_chains([*BOOT_TARGETS, *map(unit_dependency, services)], inspector.inspect),
    ]
    reported = set()
    for chain in chains:
        if (chain.links[-1], chain.fault) not in reported:
            reported.add((chain.links[-1], chain.fault))
            yield _chain_effect(node, chain)


def _chain_effect(node: str, chain: BrokenChain[BootDependency]) -> FailureEffect:
    root = chain.links[0]
    advice = _("Fix this first, then repeat the check.")
    if chain.fault.is_unknown:
        title = _("It is unknown whether {name} would start on {node}").format(name=root.name, node=node)
    elif root == LOCAL_FILE_SYSTEMS:
        title = _("{node} would boot into the emergency shell").format(node=node)
        advice = _("Correct this, or add the nofail option to the entry and to those that use a path inside it.")
    elif root in BOOT_TARGETS:
        title = _("{node} would not finish booting").format(node=node)
    else:
        title = not_started_title(root.name, node)
    harm = Harm.UNKNOWN if chain.fault.is_unknown else Harm.OUTAGE
    return FailureEffect(harm, title, chain.describe(_link_name), chain.fault.advice or advice)


def _link_name(link: BootDependency) -> str:
    return "local-fs.target (/etc/fstab)" if link == LOCAL_FILE_SYSTEMS else link.name
