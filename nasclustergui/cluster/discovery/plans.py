"""Plans that dismiss an unchecked service or restore its warning.

An unchecked service runs on a node, but the application cannot check its health. Such a service, or a member of a
service that is missing from the profile, is called a "gap".
"""

from collections.abc import Collection, Sequence

from nasclustergui.cluster.discovery.findings import gap_title, group_gaps
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NotFound
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Step
from nasclustergui.core.recipe import plan_time
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.session import shared_settings
from nasclustergui.session.discovery import DISMISSED_PREFIX, Dismissal
from nasclustergui.session.state import ClusterState

MAX_REASON_LENGTH = 500  # characters


def plan_dismiss_warnings(state: ClusterState, selectors: Sequence[str], reason: str, user: str) -> Plan:
    """Plan the dismissal of gaps, accepting that they are not checked.

    A selector is a gap key ("ceph/node1"), or its first part ("ceph") for all nodes that currently run the service.
    Raises NotFound, AlreadyInEffect or InvalidInput.
    """
    keys = _select_keys(
        selectors, [gap.key for gap in state.coverage_gaps], _("There is no unchecked service “{key}”.")
    )
    reason = reason.strip()
    if not reason:
        raise InvalidInput(_("Enter a reason. Other administrators will see it."), field="reason")
    if len(reason) > MAX_REASON_LENGTH or not reason.isprintable():
        text = _("The reason must be one line of at most {n} characters.").format(n=MAX_REASON_LENGTH)
        raise InvalidInput(text, field="reason")
    before = state.discovery.dismissals
    keys = [key for key in keys if key not in before or before[key].reason != reason]
    if not keys:
        raise AlreadyInEffect(_("This warning has already been dismissed with the same reason."))
    dismissal = Dismissal(by=user, at=plan_time(), reason=reason)
    steps = [_store_step(state, _("Dismiss {key}").format(key=key), key, dismissal) for key in keys]
    text = _("The service will no longer affect the overall status or block the reboot check, where it stays listed.")
    groups = group_gaps(gap for gap in state.coverage_gaps if gap.key in keys)
    consequences = [Consequence(Severity.WARN, gap_title(gaps), text) for gaps in groups]
    title = _("Dismiss {key}").format(key=summarize_names(keys))
    return _dismissal_plan(
        state, title, steps, consequences, undo=_("Restore the warning about the unchecked service.")
    )


def plan_restore_warnings(state: ClusterState, selectors: Sequence[str]) -> Plan:
    """Plan the removal of dismissals, including those of services that no longer run. Raises NotFound."""
    keys = _select_keys(selectors, state.discovery.dismissals, _("“{key}” is not dismissed."))
    title = _("Restore the warning for {key}")
    steps = [_store_step(state, title.format(key=key), key, dismissal=None) for key in keys]
    consequence = Consequence(
        Severity.INFO,
        _("The service affects the overall status and the reboot check again for as long as it is unchecked"),
    )
    return _dismissal_plan(
        state, title.format(key=summarize_names(keys)), steps, [consequence], undo=_("Dismiss it again.")
    )


def _select_keys(selectors: Sequence[str], keys: Collection[str], not_found_message: str) -> list[str]:
    if not selectors:
        raise InvalidInput(_("Select at least one entry."), field="key")
    selected: list[str] = []
    for selector in selectors:
        matching = [key for key in keys if selector in (key, key.partition("/")[0])]
        if not matching:
            hint = _("“nasclustergui discovery” lists the unchecked services.")
            raise NotFound(not_found_message.format(key=selector), field="key", hint=hint)
        selected += matching
    return list(dict.fromkeys(selected))


def _store_step(state: ClusterState, title: str, key: str, dismissal: Dismissal | None) -> Step:
    before = state.discovery.dismissals.get(key)
    return shared_settings.put_step(
        title,
        DISMISSED_PREFIX + key,
        dismissal,
        before,
        store=cluster_store_kind(state.profile),
        cluster=state.profile.name,
    )


def _dismissal_plan(
    state: ClusterState, title: str, steps: Sequence[Step], consequences: Sequence[Consequence], undo: str
) -> Plan:
    if not cluster_store_kind(state.profile):
        text = _("The profile has neither etcd nor Consul, so other administrators will not see it.")
        consequences = [*consequences, Consequence(Severity.INFO, _("This applies to this workstation only"), text)]
    return Plan(
        title=title,
        cluster=state.profile.name,
        steps=tuple(steps),
        consequences=tuple(consequences),
        undo_text=undo,
        locked_resources=("discovery",),
        estimated_seconds=1.0,
        icon="bell-off",
        rollback_on_failure=True,
    )
