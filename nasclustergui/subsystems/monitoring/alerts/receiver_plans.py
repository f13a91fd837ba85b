"""Plans that add, change and remove one receiver, and copy the receivers' secrets between nodes."""

from dataclasses import replace

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NameTaken, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Plan
from nasclustergui.core.recipe import plan_time, rebuildable_from_fresh_state
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.notification_plans import plan_replace_receivers
from nasclustergui.subsystems.monitoring.alerts.plan_building import ICON, LOCKED_RESOURCES
from nasclustergui.subsystems.monitoring.alerts.receiver_kinds import TELEGRAM_API_URL, validate_receiver
from nasclustergui.subsystems.monitoring.alerts.secret_files import SpareCopy, copy_secrets_step
from nasclustergui.subsystems.monitoring.model import (
    ALERTMANAGER,
    PROMETHEUS_SERVER,
    MonitoringState,
    NamedReceiver,
    ReceiverKind,
)


def require_receiver(state: MonitoringState, name: str) -> NamedReceiver:
    """Return the named receiver. Raises NotFound."""
    for receiver in state.receivers.named:
        if receiver.name == name:
            return receiver
    raise NotFound(_("There is no receiver named {name}.").format(name=name), field="name")


@rebuildable_from_fresh_state
def plan_add_receiver(state: MonitoringState, receiver: NamedReceiver, cluster: str) -> Plan:
    """Plan adding a receiver, whose URL and token are not references yet. Raises InvalidInput with the field."""
    if receiver in state.receivers.named:
        raise AlreadyInEffect(_("The receiver already has these settings."))
    if any(other.name == receiver.name for other in state.receivers.named):
        raise NameTaken(_("A receiver named {name} already exists.").format(name=receiver.name), field="name")
    validate_receiver(receiver, before=None)
    receivers = state.receivers._replace(named=(*state.receivers.named, _conceal_secrets(receiver)))
    title = _("Add receiver {name}").format(name=receiver.name)
    return replace(plan_replace_receivers(state, receivers, password=None, cluster=cluster), title=title)


@rebuildable_from_fresh_state
def plan_change_receiver(state: MonitoringState, receiver: NamedReceiver, cluster: str) -> Plan:
    """Plan changing a receiver. An unchanged reference keeps its secret. Raises InvalidInput with the field."""
    before = require_receiver(state, receiver.name)
    if receiver == before:
        raise AlreadyInEffect(_("The receiver already has these settings."))
    validate_receiver(receiver, before)
    named = tuple(_conceal_secrets(receiver) if other == before else other for other in state.receivers.named)
    title = _("Change receiver {name}").format(name=receiver.name)
    return replace(
        plan_replace_receivers(state, state.receivers._replace(named=named), password=None, cluster=cluster),
        title=title,
    )


@rebuildable_from_fresh_state
def plan_remove_receiver(state: MonitoringState, name: str, cluster: str) -> Plan:
    """Plan removing a receiver and its secrets. One without a name is given by its address. Raises NotFound."""
    before = webhooks.with_secret_references(state.receivers)
    if name not in before.names:
        raise NotFound(_("There is no receiver named {name}.").format(name=webhooks.mask_url(name)), field="name")
    title = _("Remove receiver {name}").format(name=name)
    return replace(plan_replace_receivers(state, before.without([name]), password=None, cluster=cluster), title=title)


@rebuildable_from_fresh_state
def plan_copy_secrets(
    state: MonitoringState, source: str, target: str, cluster: str, spare: SpareCopy | None = None
) -> Plan:
    """Plan copying the secret URLs, the tokens and the SMTP password to another node. Raises InvalidInput."""
    managed = {node_state.node for node_state in state.nodes if node_state.component(ALERTMANAGER).is_managed_by_app}
    servers = {each.node for each in state.nodes if each.component(PROMETHEUS_SERVER).is_managed_by_app}
    sources = servers if spare is SpareCopy.SOURCE else managed
    targets = servers if spare is SpareCopy.TARGET else managed
    if (source == target and not spare) or source not in sources or target not in targets:
        raise InvalidInput(_("Specify two nodes whose Alertmanager the application manages."), field="source")
    step = copy_secrets_step(source, target, spare)
    return Plan(step.title, cluster, (step,), locked_resources=LOCKED_RESOURCES, estimated_seconds=1.0, icon=ICON)


def _conceal_secrets(receiver: NamedReceiver) -> NamedReceiver:
    """Complete a newly entered URL, and replace it and a newly entered token with references."""
    url = receiver.url
    token = receiver.token
    if receiver.kind is ReceiverKind.TELEGRAM:
        url = url.rstrip("/") or TELEGRAM_API_URL
    if receiver.kind is ReceiverKind.NTFY and not webhooks.secret_file_name(url):
        url = url.rstrip("/")
    seed = f"{plan_time()!r} {receiver.name}"
    return receiver._replace(
        url=webhooks.url_to_reference(url, f"{seed} url"),
        token=webhooks.token_to_reference(token, url, f"{seed} token"),
    )
