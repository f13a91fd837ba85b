"""Give peers and bricks their nodes' new addresses, without copying any data. See docs/design/addresses.md."""

from collections.abc import Iterator, Mapping, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Consequence, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import plan_time
from nasclustergui.core.resources import load_script, resource_text
from nasclustergui.machines.references import ServiceFiles, any_of
from nasclustergui.machines.scripts import read_tagged_lines, shell
from nasclustergui.machines.units import UNIT_TIMEOUT
from nasclustergui.subsystem import Cluster
from nasclustergui.subsystem.addresses import AddressChange, ChangeStage, ChangeSteps, NameChange

_PEER_COUNT = "gluster peer status | grep -cF 'Peer in Cluster (Connected)' || :"
_BRICKS_ARE_ONLINE = """gluster volume status "$1" detail |
awk -v hosts="^($2):" '/^Brick/ { brick = $4 } /^Online/ && $3 != "Y" && brick ~ hosts { print brick; offline = 1 }
  END { exit offline || !brick }'"""
_NO_OLD_HOST = '! grep -E "option remote-host ($1)$" "/var/lib/glusterd/vols/$2/"*.tcp-fuse.vol'
_GLUSTERD = load_script("gluster", "restart_glusterd_only.sh")
_REMOUNT = load_script("gluster", "remount.sh")
_TIMEOUT = 120.0


def read_address_steps(cluster: Cluster, change: AddressChange, job: Job) -> ChangeSteps:
    command = shell(
        load_script("gluster", "address_facts.sh"), any_of(change.replacements), any_of(change.replacements.values())
    )
    return address_steps(change, read_tagged_lines(cluster.nodes, command, job))


def read_rename_steps(cluster: Cluster, change: NameChange, job: Job) -> ChangeSteps:
    """Change nothing: peers are identified by UUID, and the old name still resolves."""
    return ChangeSteps()


def address_steps(change: AddressChange, facts: Mapping[str, Mapping[str, list[str]]]) -> ChangeSteps:
    """Plan from the output of address_facts.sh on each node. Raises InvalidInput."""
    pool = {node: tags for node, tags in facts.items() if "peer" in tags or "volume" in tags}

    def values(tag: str) -> list[str]:
        return sorted({value for tags in pool.values() for value in tags.get(tag, ())})

    if not any("mentioned" in tags or node in change.moved_nodes for node, tags in pool.items()):
        return ChangeSteps()
    if unknown := [uuid for uuid in values("peer") if uuid not in values("uuid")]:
        text = _("These GlusterFS peers are not in the profile: {peers}.").format(peers=", ".join(unknown))
        raise InvalidInput(text, hint=_("Add them to the profile, or detach them. All peers must be changed together."))
    steps = list(_restart_steps(change, {node: len(tags.get("peer", ())) for node, tags in pool.items()}))
    for volume in values("volume"):
        nodes = [node for node, tags in pool.items() if volume in tags.get("volume", ())]
        steps += _publish_steps(change, volume, nodes, is_started=volume in values("started"))
    for node, tags in facts.items():
        if paths := tags.get("mount"):
            title = _("Mount {paths} again unless in use").format(paths=", ".join(paths))
            steps.append(Step(title, node, shell(_REMOUNT, *paths, timeout=300.0), driver="nodes", risk=Risk.CAUTION))
    return ChangeSteps(
        stage=ChangeStage.STORAGE,
        services=[ServiceFiles(("/etc/glusterfs/glusterd.vol",))],
        steps=steps,
        consequences=list(_consequences(values("server_quorum"))),
    )


def _restart_steps(change: AddressChange, peer_counts: Mapping[str, int]) -> Iterator[Step]:
    """Stop glusterd everywhere before the first one starts, because peers reject a different definition."""
    title = _("Stop glusterd; the bricks keep running")
    stop = shell(_GLUSTERD, "stop", timeout=UNIT_TIMEOUT)
    stops = (Step(title, node, stop, driver="nodes", risk=Risk.CAUTION) for node in peer_counts)
    yield from in_parallel(title, stops)
    title = _("Replace the addresses of peers and bricks")
    rewrite = shell(
        load_script("gluster", "change_addresses.sh"),
        any_of(change.replacements),
        f"/var/lib/glusterd.before-{plan_time():.0f}.tar",
        resource_text("gluster", "change_addresses.py"),
        *map("=".join, change.replacements.items()),
        timeout=300.0,
    )
    yield from in_parallel(title, (Step(title, node, rewrite, driver="nodes") for node in peer_counts))
    title = _("Start glusterd")
    for node, count in peer_counts.items():
        expected = _("All GlusterFS peers are connected")
        connected = command_succeeds(expected, shell(_PEER_COUNT), expected_output=str(count), timeout=_TIMEOUT)
        start = shell(_GLUSTERD, "start", timeout=UNIT_TIMEOUT)
        yield Step(title, node, start, driver="nodes", postconditions=(connected,), parallel_group=title)


def _publish_steps(change: AddressChange, volume: str, nodes: Sequence[str], *, is_started: bool) -> Iterator[Step]:
    if is_started:
        title = _("Wait for the bricks of {volume}").format(volume=volume)
        expected = _("The bricks of {volume} are online at the new addresses").format(volume=volume)
        query = shell(_BRICKS_ARE_ONLINE, volume, "|".join(change.replacements.values()), timeout=_TIMEOUT)
        # A brick that has kept running needs a few seconds to tell the new glusterd its port.
        step = Step(title, nodes[0], Command(("sleep", "5")), driver="nodes")
        yield step.with_postconditions(command_succeeds(expected, query, timeout=_TIMEOUT))
    title = _("Send the new addresses to the clients of {volume}").format(volume=volume)
    step = Step(title, nodes[0], shell(load_script("gluster", "publish_volfiles.sh"), volume, timeout=300.0), "nodes")
    expected = _("Clients of {volume} are given no old address").format(volume=volume)
    query = shell(_NO_OLD_HOST, any_of(change.replacements), volume)
    yield step.with_postconditions(*(command_succeeds(expected, query, node=node) for node in nodes))


def _consequences(server_quorum_volumes: Sequence[str]) -> Iterator[Consequence]:
    text = _("Existing mounts keep working, but new ones fail meanwhile. The bricks keep their data and are healed.")
    yield Consequence(Severity.INFO, _("glusterd restarts on all nodes"), text)
    title = _("GlusterFS clients other than clustered SMB must mount again")
    yield Consequence(Severity.WARN, title, _("Until then, they may write to fewer copies. Update their /etc/fstab."))
    for volume in server_quorum_volumes:
        title = _("Volume {volume} may be unavailable while glusterd restarts").format(volume=volume)
        yield Consequence(Severity.WARN, title, _("It uses server quorum."))
