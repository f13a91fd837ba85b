"""Keep a copy of the receivers' secrets on a second node, so that alerts survive the loss of the central one."""

from collections.abc import Iterator, Mapping
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.plan import Step
from nasclustergui.machines.files import files_deleted_postcondition
from nasclustergui.remote.node import Nodes
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.delivery import find_secret_source
from nasclustergui.subsystems.monitoring.alerts.receivers import sync_receivers_steps
from nasclustergui.subsystems.monitoring.alerts.secret_files import (
    PASSWORD_NAME,
    SECRETS_DIR,
    SPARE_DIR,
    SpareCopy,
    copy_secrets_step,
    read_secret_digests,
)
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER, PROMETHEUS_SERVER, MonitoringNode, MonitoringState


class SecretCopies(NamedTuple):
    """The digests of the secrets by relative path: those of the central node, and by node those of its spare copy."""

    in_use: Mapping[str, str]
    spares: Mapping[str, Mapping[str, str]]


NO_COPIES = SecretCopies(in_use={}, spares={})


def read_secret_copies(nodes: Nodes, state: MonitoringState, central: str, job: Job) -> SecretCopies:
    managed = (each for each in state.nodes if each.component(PROMETHEUS_SERVER).is_managed_by_app)
    reachable = (each.node for each in managed if not each.unreachable)
    spares = gather_or_raise({name: partial(read_secret_digests, nodes[name], SPARE_DIR) for name in reachable}, job)
    return SecretCopies(read_secret_digests(nodes[central], SECRETS_DIR, job), spares)


def _required_files(state: MonitoringState) -> set[str]:
    files = {f"webhooks/{name}" for name in webhooks.secret_file_names(state.receivers)}
    return files | {PASSWORD_NAME} if state.receivers.smtp_user else files


def find_keeper(state: MonitoringState, copies: SecretCopies) -> str:
    """Return the node whose spare copy has most of the secrets that the central node lacks, or ""."""
    missing = _required_files(state) - copies.in_use.keys()
    counts = {node: len(missing & spare.keys()) for node, spare in copies.spares.items() if missing & spare.keys()}
    return max(counts, key=lambda node: counts[node], default="")


def with_restored_secrets(central: MonitoringNode, copies: SecretCopies, keeper: str) -> MonitoringNode:
    """Return the central node as it will be once it has the keeper's secrets."""
    names = tuple(path.removeprefix("webhooks/") for path in {**copies.in_use, **copies.spares[keeper]})
    configured = central.component(ALERTMANAGER)._replace(is_managed_by_app=True)
    others = (component for component in central.components if component.name != ALERTMANAGER)
    return replace(central, components=(*others, configured), webhook_files=names)


def restore_steps(state: MonitoringState, central: MonitoringNode, copies: SecretCopies) -> tuple[Step, ...]:
    keeper = find_keeper(state, copies)
    if not keeper or find_secret_source(state, central):
        return ()
    return (
        copy_secrets_step(keeper, central.node, SpareCopy.SOURCE),
        *sync_receivers_steps(state, with_restored_secrets(central, copies, keeper), state.receivers),
    )


def spare_steps(central: str, copies: SecretCopies, *, has_standby: bool) -> Iterator[tuple[str, Step]]:
    """Yield the steps that leave one current copy, each with its node. A standby node has the secrets anyway."""
    candidates = sorted((node for node in copies.spares if node != central), key=lambda node: not copies.spares[node])
    keeper = candidates[0] if candidates and copies.in_use and not has_standby else ""
    if keeper and copies.spares[keeper] != copies.in_use:
        yield keeper, copy_secrets_step(central, keeper, SpareCopy.TARGET)
    for node, spare in copies.spares.items():
        if spare and node != keeper:
            title = _("Delete the spare copy of the receivers' secrets")
            step = Step(title, node, Command(("rm", "-rf", "--", SPARE_DIR)), driver="nodes")
            yield node, step.with_postconditions(files_deleted_postcondition(SPARE_DIR))
