"""Read what a change of addresses or of a name involves. Changes nothing, not even the known hosts."""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import closing
from functools import partial

from nasclustergui.cluster.addresses.driver import AddressDriver
from nasclustergui.cluster.addresses.model import DRIVER, AddressFacts, RenameFacts
from nasclustergui.cluster.addresses.validation import (
    check_new_name,
    complete_moves,
    require_moved,
    require_supported_services,
)
from nasclustergui.cluster.power.driver import register_power_driver
from nasclustergui.core.command import Command
from nasclustergui.core.errors import HostKeyChanged, InvalidInput, NasError, NodeError
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.parallel import gather_or_raise
from nasclustergui.core.profile import NodeService, Profile
from nasclustergui.core.profile_nodes import require_node
from nasclustergui.core.store_kind import cluster_store_kind
from nasclustergui.keyvalue.nodes.hooks import node_records
from nasclustergui.machines.firewall.facts import read_firewall
from nasclustergui.machines.references import NodeReferences, read_references
from nasclustergui.machines.ups import read_nut
from nasclustergui.registry import configured_subsystems
from nasclustergui.session.session import Session
from nasclustergui.subsystem.addresses import AddressChange, AddressHooks, AddressMove, ChangeSteps, NameChange


def read_address_facts(session: Session, requested: Iterable[AddressMove], job: Job) -> AddressFacts:
    """Read the nodes over new connections, which accept only the host keys of the old addresses."""
    _register_driver(session)
    register_power_driver(session)
    profile = session.profile
    moves = complete_moves(profile, requested)
    redirected = [move for move in moves if require_node(profile, move.node).host == move.old]
    with closing(Session(profile, session.credentials)) as moved:
        nodes = moved.nodes
        for move in redirected:
            nodes.redirect(move.node, move.new)
        try:
            change = AddressChange(moves, _read_references(moved, {move.old: move.new for move in moves}, job))
        except HostKeyChanged as error:
            raise _other_machine_error(error, redirected) from None
        require_moved(change)
        for references in change.references:
            if references.node in change.moved_nodes:
                require_supported_services(profile, references)
        nut = gather_or_raise({name: partial(read_nut, nodes[name]) for name in nodes}, job)
        return AddressFacts(
            profile=profile,
            change=change,
            parts=tuple(_read_parts(profile, lambda hooks: hooks.read_address_steps(moved, change, job))),
            firewalls=gather_or_raise({name: partial(read_firewall, nodes[name]) for name in nodes}, job),
            known_hosts={move: nodes.known_hosts_line(move.node) for move in redirected},
            known_hosts_file=str(nodes.known_hosts_file),
            ups_clients=tuple(name for name, state in nut.items() if state.devices and state.is_monitoring),
        )


def read_rename_facts(session: Session, old: str, new: str, job: Job) -> RenameFacts:
    _register_driver(session)
    profile = session.profile
    check_new_name(profile, old, new)
    change = NameChange(old, new, _read_references(session, {old: new}, job))
    own = next(references for references in change.references if references.node == old)
    require_supported_services(profile, own)
    resolved = session.nodes[old].run(Command(("getent", "ahostsv4", new)), job).stdout.split()
    if resolved and resolved[0] not in own.held_addresses and not resolved[0].startswith("127."):
        raise InvalidInput(_("{name} is already the name of {address}.").format(name=new, address=resolved[0]))
    records = node_records(session.read_all(job), none_if_stale=True)
    if (store := cluster_store_kind(profile)) and (records is None or records.error):
        raise InvalidInput(_("{store} is not responding.").format(store=store.label))
    if records and (old in records.drains or records.pending_maintenance):
        raise InvalidInput(_("Undrain {node} and end any maintenance first.").format(node=old))
    parts = _read_parts(profile, lambda hooks: hooks.read_rename_steps(session, change, job))
    return RenameFacts(
        profile, change, tuple(parts), is_registered=bool(records and {old, new} & records.registered_nodes)
    )


def _register_driver(session: Session) -> None:
    if session.profile.is_recording:
        raise InvalidInput(session.profile.playback_mode_message)
    session.drivers.builtin[DRIVER] = AddressDriver(session)


def _read_references(session: Session, replacements: Mapping[str, str], job: Job) -> tuple[NodeReferences, ...]:
    session.nodes.connect_all()
    tasks = {name: partial(read_references, session.nodes[name], replacements) for name in session.nodes}
    try:
        return tuple(gather_or_raise(tasks, job).values())
    except NodeError as error:
        advice = _("All nodes must respond. If several have new addresses, change them together.")
        error.hint = join_sentences(error.hint, advice)
        raise


def _other_machine_error(error: HostKeyChanged, moves: Iterable[AddressMove]) -> NasError:
    for move in moves:
        if move.node == error.node and not error.key_owner:
            text = _("The machine at {address} does not have the host key of {node}.")
            hint = _("Check the address. For another machine, use “nasclustergui node replace”.")
            return InvalidInput(text.format(address=move.new, node=move.node), hint=hint, details=error.details)
    return error


def _read_parts(profile: Profile, read: Callable[[AddressHooks], ChangeSteps | None]) -> Iterator[ChangeSteps]:
    for subsystem in configured_subsystems(profile):
        if part := read(subsystem):
            yield part
        elif subsystem.has_state and subsystem.id not in tuple(NodeService):  # The node is in none of these.
            yield ChangeSteps(left_out=[_("Check the settings of {service} yourself.").format(service=subsystem.name)])
