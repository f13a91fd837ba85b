"""Plan to add and remove the floating addresses of SMB and NFS."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

from nasclustergui.core.errors import (
    AlreadyInEffect,
    InvalidInput,
)
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import Postcondition, command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.machines.files import replace_file_step
from nasclustergui.machines.references import (
    any_of,
)
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.ctdb.read import CtdbAddresses, listed_addresses, require_all_members
from nasclustergui.subsystems.share.model.nfs import NfsState
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.nfs.steps import config_step
from nasclustergui.subsystems.share.setup.steps import unused_addresses_step
from nasclustergui.subsystems.share.setup.validation import parse_addresses, require_interface

_FILE = "/etc/ctdb/public_addresses"
# CTDB refuses during a recovery.
_RELOAD = shell("for try in $(seq 20); do ctdb reloadips all && exit; sleep 2; done; exit 1", timeout=300.0)
_ACCEPT = """for target; do timeout 3 bash -c ': <"/dev/tcp/$0"' "$target" || exit; done"""
_ARE_GONE = 'found=$(ctdb -X ip && ip -o addr) && ! echo "$found" | grep -wE "$1"'


def floating_addresses(nodes: Sequence[CtdbAddresses]) -> list[str]:
    """Return those that are configured or still loaded on any node."""
    return list(dict.fromkeys(address for node in nodes for address in (*node.floating, *node.loaded)))


@rebuildable_from_fresh_state
def plan_change_floating_addresses(
    state: ShareState, nodes: Sequence[CtdbAddresses], add: Sequence[str], remove: Sequence[str], cluster: str
) -> Plan:
    """Plan the change. No address is removed before the new ones accept connections."""
    _check_request(nodes, add, remove)
    added = [
        address
        for address in _parse(add)
        if not all(address in node.floating and address in node.loaded for node in nodes)
    ]
    removed = [address for address in _parse(remove) if address in floating_addresses(nodes)]
    for volume in (volume for address in removed for volume in state.volumes_at(address)):
        text = _("Failover volume {volume} needs {address}.").format(volume=volume.name, address=volume.address)
        raise InvalidInput(text, field="addresses")
    final = {*floating_addresses(nodes), *added}.difference(removed)
    nfs_steps = list(_probe_export_steps(state.nfs, final))
    if not added and not removed and not nfs_steps:
        text = _("The floating addresses are already {addresses}.")
        raise AlreadyInEffect(text.format(addresses=", ".join(floating_addresses(nodes))))
    extended = [_with_addresses(node, add) for node in nodes]
    steps: list[Step] = []
    consequences = [Consequence(Severity.INFO, _("CTDB may move other addresses too, whose clients then reconnect"))]
    if unused := [address for address in added if address not in floating_addresses(nodes)]:
        steps.append(unused_addresses_step(nodes[0].node, unused))
    if added:
        targets = sorted({f"{address}/{port}" for address in added for node in nodes for port in node.ports})
        expected = _("The new floating addresses accept connections")
        accept = command_succeeds(expected, shell(_ACCEPT, *targets, timeout=120.0), timeout=120.0)
        steps += _apply_steps(nodes, extended, _("Add {addresses}").format(addresses=", ".join(added)), [accept])
    if removed:
        names = {"addresses": ", ".join(removed)}
        expected = _("No node holds {addresses}").format(**names)
        query = shell(_ARE_GONE, any_of(removed))
        gone = [command_succeeds(expected, query, node=node.node, timeout=120.0) for node in nodes]
        reduced = [_without_addresses(node, removed) for node in extended]
        steps += _apply_steps(extended, reduced, _("Remove {addresses}").format(**names), gone)
        title = _("Clients that use {addresses} lose access").format(**names)
        text = _("Update DNS and the clients first. NFS clients must mount again.")
        consequences.insert(0, Consequence(Severity.WARN, title, text))
    if state.domain:
        text = _("Afterwards, select “Update domain DNS…” or run “share domain update-dns”.")
        consequences.append(Consequence(Severity.INFO, _("The domain's DNS is not changed"), text))
    return Plan(
        title=_("Change the floating addresses"),
        cluster=cluster,
        steps=(*steps, *nfs_steps),
        consequences=tuple(consequences),
        undo_text=_("Change the addresses back."),
        locked_resources=("share/addresses", "share/nfs"),
        cancel_effect_text=_("Completed steps are kept. Make the same change again to continue."),
        icon="pencil",
    )


def _parse(texts: Sequence[str]) -> list[str]:
    return [str(address) for address in parse_addresses(texts)] if texts else []


def _check_request(nodes: Sequence[CtdbAddresses], add: Sequence[str], remove: Sequence[str]) -> None:
    _parse([*add, *remove])
    if not nodes or not all(node.is_active and node.ports for node in nodes):
        raise InvalidInput(_("CTDB and the shares must be running on all share nodes."))
    require_all_members(nodes, nodes[0].private)
    if not add and set(floating_addresses(nodes)) <= set(_parse(remove)):
        raise InvalidInput(_("At least one floating address must remain."), field="addresses")


def _with_addresses(node: CtdbAddresses, texts: Sequence[str]) -> CtdbAddresses:
    lines = node.public_text.splitlines()
    for text, address in zip(texts, _parse(texts), strict=True):
        if address in node.own:
            message = _("{address} is in use on {node}.").format(address=address, node=node.node)
            raise InvalidInput(message, field="addresses", hint=_("Choose an unused address."))
        if address not in node.floating:
            own = require_interface(node.node, node.interfaces, text)
            lines.append(f"{address}/{own.network.prefixlen} {node.interfaces[own]}")
    return replace(node, public_text="\n".join(lines) + "\n") if lines != node.public_text.splitlines() else node


def _without_addresses(node: CtdbAddresses, addresses: Sequence[str]) -> CtdbAddresses:
    lines = node.public_text.splitlines(keepends=True)
    kept = (line for line in lines if set(listed_addresses(line)).isdisjoint(addresses))
    return replace(node, public_text="".join(kept))


def _apply_steps(
    before: Sequence[CtdbAddresses], after: Sequence[CtdbAddresses], title: str, conditions: Sequence[Postcondition]
) -> Iterator[Step]:
    for old, new in zip(before, after, strict=True):
        if new != old:
            yield replace_file_step(old.node, title, _FILE, new.public_text, old=old.public_text, can_undo=False)
    step = Step(_("Reload CTDB's floating addresses"), before[0].node, _RELOAD, driver="nodes", risk=Risk.CAUTION)
    yield step.with_postconditions(*conditions)


def _probe_export_steps(nfs: NfsState, addresses: Collection[str]) -> Iterator[Step]:
    """Update the hidden exports of the round trips, which only the floating addresses may mount."""
    config = nfs.config
    if config is None or not config.probe_exports:
        return
    exports = tuple(replace(export, read_write=tuple(sorted(addresses))) for export in config.probe_exports)
    if exports != config.probe_exports:
        config = replace(config, probe_exports=exports, revision=config.revision + 1)
    for server in nfs.servers:
        if server.config and server.config.probe_exports != exports:
            yield config_step(server, config)
