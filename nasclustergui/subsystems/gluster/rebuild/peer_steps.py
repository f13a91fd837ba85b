"""The steps that make the machine a peer. They are plain commands, since each must run on one particular node."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds, unit_is_active, unit_is_enabled
from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.files import with_replace_file
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.gluster.model import PeerState
from nasclustergui.subsystems.gluster.peers.commands import GLUSTERD_DIR, START_GLUSTERD_SCRIPT, local_probe_command
from nasclustergui.subsystems.gluster.rebuild.model import PeerRebuildFacts

_TIMEOUT = 180.0
_STOP_AND_OUTDATE_VOLFILES = f"systemctl stop glusterd && rm -f {GLUSTERD_DIR}/glusterd.upgrade || exit 1\n"
_HAS_IDENTITY = 'cd "$1" && grep -x "UUID=$2" glusterd.info && shift 2 && cd peers && ls -- "$@"'
_KNOWS_VOLUMES = 'for volume do gluster --mode=script --timeout=10 volume info "$volume" >/dev/null || exit; done'
_LACKS_PEER = 'peers=$(gluster --mode=script --timeout=10 pool list) && ! echo "$peers" | grep -F "$1"'


def identity_step(node: str, uuid: str, op_version: str, peers: Mapping[str, Sequence[str]]) -> Step:
    """Stop glusterd, and store its UUID and the host names of its peers. Another identity is moved aside."""
    script = with_replace_file(load_compact_script("gluster", "restore_identity.sh"))
    entries = (" ".join((peer, *names)) for peer, names in peers.items())
    command = shell(script, uuid, op_version, *entries, timeout=_TIMEOUT)
    expected = _("glusterd has its UUID and knows its peers")
    step = Step(_("Give glusterd its UUID and its peers"), node, command, driver="nodes", risk=Risk.CAUTION)
    return step.with_postconditions(command_succeeds(expected, shell(_HAS_IDENTITY, GLUSTERD_DIR, uuid, *peers)))


def start_glusterd_step(node: str) -> Step:
    command = shell("systemctl enable glusterd || exit 1\n" + START_GLUSTERD_SCRIPT, timeout=_TIMEOUT)
    step = Step(_("Start glusterd"), node, command, driver="nodes")
    return step.with_postconditions(unit_is_active("glusterd"), unit_is_enabled("glusterd"))


def joining_steps(facts: PeerRebuildFacts) -> Iterator[Step]:
    """Yield what is missing for the machine to be a connected peer that knows all others, even the lost one."""
    machine = facts.machine
    op_version = facts.members[facts.command_node].op_version
    peer = next((peer for peer in facts.state.peers if peer.uuid == machine.uuid), None)
    uuid = facts.uuid
    steps = []
    if facts.target.is_replacement and peer is None:
        steps += [identity_step(facts.node, uuid, op_version, {}), start_glusterd_step(facts.node), _probe_step(facts)]
        steps += _wait_steps(facts)
    # A probe passes on only the peers that are in good standing, and replace-brick fails on a peer that lacks one.
    peers = {other.uuid: _host_names(facts, other.uuid) for other in facts.state.peers if other.uuid != uuid}
    is_rejected = peer is not None and peer.state is PeerState.REJECTED
    if uuid != machine.uuid or not peers.keys() <= machine.peers.keys() or is_rejected:
        steps.append(identity_step(facts.node, uuid, op_version, peers))
    if steps or not machine.is_running:
        steps.append(start_glusterd_step(facts.node))
    if steps or facts.target.is_resumed:
        yield from (*steps, *_wait_steps(facts))


def restart_steps(facts: PeerRebuildFacts) -> tuple[Step, ...]:
    """Restart glusterd. It looks up its bricks' paths and file systems only when it starts.

    Until then reset-brick fails, and the volfiles divide each brick's size as if all were on one file system.
    """
    command = shell(_STOP_AND_OUTDATE_VOLFILES + START_GLUSTERD_SCRIPT, timeout=_TIMEOUT)
    title = _("Restart glusterd on {node}").format(node=facts.node)
    restart = Step(title, facts.node, command, driver="nodes", risk=Risk.CAUTION)
    return (restart.with_postconditions(unit_is_active("glusterd")), *_wait_steps(facts))


def _host_names(facts: PeerRebuildFacts, uuid: str) -> tuple[str, ...]:
    """Return the names that the survivors use for a peer. A sole survivor has no record of its own."""
    names = [name for member in facts.members.values() for name in member.peers.get(uuid, ())]
    names += [brick.host for volume in facts.state.volumes for brick in volume.bricks if brick.host_uuid == uuid]
    addresses = (facts.target.addresses[node][0] for node, member in facts.members.items() if member.uuid == uuid)
    return tuple(dict.fromkeys(names or addresses))


def new_peer_host(facts: PeerRebuildFacts) -> str:
    """Return the machine's name in the pool. Like that of the former bricks, it is an address or a host name."""
    if names := _host_names(facts, facts.uuid):
        return names[0]
    assert facts.former is not None
    former_host = facts.slots[0].brick.host if facts.slots else facts.former.hostnames[0]
    return facts.target.new_host(former_host)


def _probe_step(facts: PeerRebuildFacts) -> Step:
    title = _("Add {host} to the pool").format(host=facts.node)
    return Step(title, facts.command_node, local_probe_command(new_peer_host(facts)), driver="nodes")


def _wait_steps(facts: PeerRebuildFacts) -> tuple[Step, ...]:
    title = _("Wait until all peers are connected")
    wait = shell(load_script("setup", "wait_for_peers.sh"), str(len(facts.members)), timeout=_TIMEOUT)
    steps = [Step(title, node, wait, driver="nodes") for node in (facts.node, *facts.members)]
    knows_volumes = shell(_KNOWS_VOLUMES, *(volume.name for volume in facts.state.volumes))
    expected = _("{node} knows all volumes").format(node=facts.node)
    steps[0] = steps[0].with_postconditions(command_succeeds(expected, knows_volumes, timeout=_TIMEOUT))
    # Peers count as connected before they have compared their volumes. A change in between makes them restart bricks.
    settle = shell(load_script("gluster", "wait_until_settled.sh"), timeout=_TIMEOUT)
    settle_title = _("Wait until glusterd has synchronized its volumes")
    return (*in_parallel(title, steps), Step(settle_title, facts.node, settle, driver="nodes"))


def detach_steps(facts: PeerRebuildFacts) -> Iterator[Step]:
    """Remove a replaced peer, so that the pool turns the old machine away if it returns."""
    if not facts.target.is_replacement or facts.former is None:
        return
    name = facts.target.former.name
    command = Command(
        ("gluster", "--mode=script", "peer", "detach", facts.former.hostnames[0], "force"), timeout=_TIMEOUT
    )
    expected = _("No peer lists {peer} any longer").format(peer=name)
    lacks_peer = shell(_LACKS_PEER, facts.former.uuid)
    step = Step(
        _("Remove {host} from the pool").format(host=name), facts.command_node, command, "nodes", risk=Risk.CAUTION
    )
    yield step.with_postconditions(
        *(command_succeeds(expected, lacks_peer, node=node) for node in (facts.node, *facts.members))
    )
