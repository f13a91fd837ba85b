"""Plan changes of required signing and of the announcements."""

from collections.abc import Iterator
from dataclasses import replace

from nasclustergui.core.command import Command
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.firewall.steps import firewall_warnings
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.announcements.model import ANNOUNCE_PARAMETER, AnnouncerFacts, is_announced
from nasclustergui.subsystems.share.announcements.steps import PORT_RULES, removal_steps, verified_setup_steps
from nasclustergui.subsystems.share.config.parameters import is_required, share_spec
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.samba.steps import global_parameter_step

_SIGNING = "server signing"
_IS_LOADED = """[ "$(testparm -s --section-name=global --parameter-name="$1" 2>/dev/null)" = "$2" ] ||
  { echo 'smb.conf overrides it, or lacks "include = registry".' >&2; exit 1; }"""


def requires_signing(state: ShareState) -> bool:
    return _signing_by_node(state) == {True}


def _signing_by_node(state: ShareState) -> set[bool]:
    nodes = (node for node in state.clustered_nodes or state.samba_nodes if not node.error and not node.config_error)
    return {is_required(node.global_parameters.get(_SIGNING, "")) for node in nodes}


@rebuildable_from_fresh_state
def plan_change_smb_server(
    state: ShareState,
    announcer: AnnouncerFacts,
    cluster: str,
    *,
    require_signing: bool | None = None,
    announce: bool | None = None,
) -> Plan:
    """A setting that is None stays as it is."""
    members = [node.name for node in require_all_members(state)]
    steps: list[Step] = []
    consequences: list[Consequence] = []
    if announce and (not is_announced(state) or announcer.failing_nodes(state)):
        if not any("." in entry.address for entry in state.public_addresses):
            raise InvalidInput(_("Announcements need a floating IPv4 address."))
        nodes = announcer.failing_nodes(state) or members
        setup = (step for node in nodes for step in verified_setup_steps(node, announcer.firewalls.get(node)))
        steps.append(_setting_step(state, ANNOUNCE_PARAMETER, "yes", default="no"))
        steps += in_parallel(_("Prepare the nodes"), setup)
        consequences += _announcement_consequences(announcer)
    elif announce is False and (is_announced(state) or announcer.working_nodes):
        steps += [*removal_steps(members), _setting_step(state, ANNOUNCE_PARAMETER, "no", default="no")]
        title = _("Clients need the cluster's address or DNS name")
        text = _(
            "Those that use its “.local” name, like Time Machine, no longer find it. Packages and firewall rules stay."
        )
        consequences.append(Consequence(Severity.WARN, title, text))
    # Last, because a rollback would not reload Samba.
    if require_signing is not None and _signing_by_node(state) != {require_signing}:
        step = _setting_step(state, _SIGNING, "required" if require_signing else "default", default="default")
        steps += [replace(step, risk=Risk.CAUTION), *_reload_steps(state)]
        consequences += _signing_consequences(state, required=require_signing)
    if not steps:
        raise AlreadyInEffect(_("The SMB server already has these settings."))
    return Plan(
        title=_("Change the SMB server settings"),
        cluster=cluster,
        steps=tuple(steps),
        consequences=sort_by_severity(consequences),
        undo_text=_("Restore the previous value."),
        locked_resources=("share/smb", *(f"node/{node}/system" for node in members if announce is not None)),
        icon="settings",
        rollback_on_failure=True,
    )


def _setting_step(state: ShareState, name: str, value: str, *, default: str) -> Step:
    node = require_admin_node(state)
    step = global_parameter_step(node.name, name, old=node.global_parameters.get(name, default), new=value)
    expected = _("Samba on {node} loads this setting")
    return step.with_postconditions(
        *(
            command_succeeds(expected.format(node=member.name), shell(_IS_LOADED, name, value), node=member.name)
            for member in state.clustered_nodes
        )
    )


def _reload_steps(state: ShareState) -> tuple[Step, ...]:
    """A new connection takes its signing mode from the main process, before it reads the registry itself."""
    title = _("Reload Samba's configuration")
    command = Command(("smbcontrol", "smbd", "reload-config"))
    nodes = (node.name for node in state.clustered_nodes if node.smbd_running)
    return in_parallel(title, (Step(title, node, command, DRIVER) for node in nodes))


def _signing_consequences(state: ShareState, *, required: bool) -> Iterator[Consequence]:
    if not required:
        yield Consequence(Severity.WARN, _("Clients can connect without signing"))
        return
    text = _("Transfers need more CPU time. Existing connections stay as they are.")
    yield Consequence(Severity.INFO, _("New connections must be signed"), text)
    if guest_shares := [share.name for share in state.shares if share_spec(share).guest]:
        title = _("Guests cannot sign, so their clients may refuse these shares: {shares}")
        yield Consequence(Severity.WARN, title.format(shares=summarize_names(guest_shares)))


def _announcement_consequences(announcer: AnnouncerFacts) -> Iterator[Consequence]:
    title = _("The nodes' own Avahi and WS-Discovery services are disabled")
    yield Consequence(
        Severity.WARN, title, _("They would show each node separately. Whatever else uses Avahi there stops working.")
    )
    title = _("The cluster is announced in the network of its lowest floating address")
    yield Consequence(Severity.INFO, title, _("For Windows, also enter its NetBIOS name in DNS."))
    for node, firewall in announcer.firewalls.items():
        yield from firewall_warnings(node, firewall, PORT_RULES)
