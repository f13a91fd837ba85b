"""Verify that a maintenance installed the updates and booted the new kernel, and report what it left."""

from collections.abc import Mapping

from nasclustergui.cluster.reboot.boot_readiness import daemon_units
from nasclustergui.cluster.reboot.next_start import check_next_start
from nasclustergui.core.errors import UnexpectedOutput
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.postcondition import PostconditionUnsatisfiable
from nasclustergui.core.resources import load_compact_script
from nasclustergui.machines.daemons.read import read_daemons
from nasclustergui.machines.details.compare import newer_kernel
from nasclustergui.machines.details.parse import parse_facts
from nasclustergui.machines.details.scripts import FACTS
from nasclustergui.machines.scripts import require_tagged_lines, shell
from nasclustergui.machines.upgrades import PendingReason, read_pending_updates
from nasclustergui.remote.node import Node


def require_updates_installed(node: Node, job: Job) -> None:
    pending = read_pending_updates(node, job)
    if not pending:
        return
    text = _("Still pending on {node}: {packages}.").format(node=node.name, packages=_describe_pending(pending))
    if any(reason.is_failure for reason in pending.values()):
        raise PostconditionUnsatisfiable(text, hint=_("Start a new maintenance with an upgrade for this node."))
    _add_to_result(job, text, key="pending_updates", node=node.name, value=pending)


def require_newest_kernel(node: Node, job: Job) -> None:
    running, newer = _read_kernels(node, job)
    if newer:
        hint = _("Check the boot loader. To keep an older kernel, upgrade and reboot in two separate maintenances.")
        raise PostconditionUnsatisfiable(_old_kernel_text(node.name, running, newer), hint=hint)


def report_old_kernel(node: Node, job: Job) -> None:
    """Say in the job's result if the node does not run its newest kernel. Raises NasError."""
    running, newer = _read_kernels(node, job)
    if newer:
        text = _old_kernel_text(node.name, running, newer)
        _add_to_result(job, text, key="pending_kernels", node=node.name, value=newer)


def report_outdated_daemons(node: Node, job: Job) -> None:
    """Name the cluster daemons that still run a replaced program or library in the job's result. Raises NasError."""
    names = {str(daemon.pid): daemon.process_name for daemon in read_daemons(node, job).daemons}
    command = shell(load_compact_script("packages", "outdated_processes.sh"), *names).as_side_effect_free()
    tags = require_tagged_lines(node.name, node.run(command, job))
    if outdated := sorted({names[pid] for pid in tags.get("outdated", ())}):
        text = _("These daemons on {node} use old programs or libraries until they are restarted: {daemons}.")
        text = text.format(node=node.name, daemons=", ".join(outdated))
        _add_to_result(job, text, key="pending_restarts", node=node.name, value=outdated)


def report_start_obstacles(node: Node, job: Job) -> None:
    """Say in the job's result what would keep the node's services from starting again. Raises NasError."""
    effects = check_next_start(node, daemon_units(read_daemons(node, job)), job)
    if obstacles := [join_sentences(effect.title, effect.text) for effect in effects]:
        _add_to_result(job, join_sentences(*obstacles), key="start_obstacles", node=node.name, value=obstacles)


def _read_kernels(node: Node, job: Job) -> tuple[str, str]:
    """Return the running kernel, and a newer installed one or ""."""
    software = parse_facts(node.name, node.run(FACTS, job)).software
    if not software.kernel:
        raise UnexpectedOutput(_("{node} returned unexpected output.").format(node=node.name))
    return software.kernel, newer_kernel(software)


def _old_kernel_text(node: str, running: str, newer: str) -> str:
    text = _("{node} still runs kernel {running}, although {newer} is installed.")
    return text.format(node=node, running=running, newer=newer)


def _describe_pending(pending: Mapping[str, PendingReason]) -> str:
    groups = {reason: sorted(name for name in pending if pending[name] is reason) for reason in PendingReason}
    return "; ".join(f"{', '.join(names)} ({reason.label})" for reason, names in groups.items() if names)


def _add_to_result(job: Job, text: str, *, key: str, node: str, value: object) -> None:
    """Extend the job's result, which covers all nodes of the maintenance."""
    by_node = job.result_data.setdefault(key, {})
    assert isinstance(by_node, dict)
    by_node[node] = value
    job.result_text = join_sentences(job.result_text, text)
    job.add_notice(text)
