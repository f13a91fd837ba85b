"""Diagnosis rules. Each detects one fault that keeps a volume from healing and returns a finding or None."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.units import format_size, short_time
from nasclustergui.subsystems.gluster.heal.findings import (
    HealAction,
    HealCause,
    HealContext,
    HealFinding,
    join_brick_names,
)
from nasclustergui.subsystems.gluster.model import Brick
from nasclustergui.subsystems.gluster.quorum_rules import Access, brick_set_access
from nasclustergui.subsystems.gluster.self_heal import OFF_VALUES, heal_daemon_option

MIN_FREE_BYTES = 4 * 2**20  # below this, not even small entries heal and the brick's health check fails
DISK_ERRORS = ("Input/output error", "Read-only file system", "Structure needs cleaning")


def no_quorum(context: HealContext) -> HealFinding | None:
    inaccessible_sets = [
        (number, brick_set)
        for number, brick_set in enumerate(context.volume.brick_sets, 1)
        if brick_set_access(context.volume, [brick.online is not False for brick in brick_set]) is Access.NONE
    ]
    if not inaccessible_sets:
        return None
    number, brick_set = inaccessible_sets[0]
    up = sum(brick.online is not False for brick in brick_set)
    title = _("Set {number} has too few bricks online: {up} of {bricks}").format(
        number=number, up=up, bricks=len(brick_set)
    )
    if len(inaccessible_sets) > 1:
        title = _("{n} sets have too few bricks online").format(n=len(inaccessible_sets))
    text = _("The affected files are inaccessible and cannot be healed until more bricks are online.")
    down = [brick for _number, members in inaccessible_sets for brick in members if brick.online is False]
    advice = (_("Bring these bricks back online: {bricks}.").format(bricks=join_brick_names(down)),)
    offers = (HealAction.START_BRICKS,) if any(_is_startable(context, brick) for brick in down) else ()
    return HealFinding(
        cause=HealCause.NO_QUORUM,
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=advice,
        offered_actions=offers,
    )


def directory_missing(context: HealContext) -> HealFinding | None:
    """Detect a brick without its directory, volume ID or heal index: the disk is unmounted or they were deleted."""
    first = next((brick for brick in context.volume.bricks if _is_brick_data_missing(context, brick)), None)
    if first is None:
        return None
    if context.brick_facts(first).directory_exists is False:
        title = _("The directory of brick {brick} is missing")
    elif context.brick_facts(first).has_volume_id is False:
        title = _("The directory of brick {brick} does not belong to this volume: it is empty or new")
    else:
        title = _("Brick {brick} has lost its heal index")
    text = _("The brick cannot start in this state.")
    if first.online or first.runs_on_failed_disk:
        text = _("The brick process will notice within a minute and exit.")
    text += " " + _("The brick cannot be healed, so only the other replicas have the data.")
    check_mount = _("Check whether the disk is mounted on {node}. If not, mount it and start the offline bricks.")
    advice = (
        check_mount.format(node=first.node_or_host),
        _("If the directory or disk is lost, reset or replace the brick, then run a full heal."),
        _("Do not reboot the nodes that hold the other replicas."),
    )
    title = title.format(brick=first.name)
    return HealFinding(
        cause=HealCause.DIRECTORY_MISSING,
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=advice,
        offered_actions=(HealAction.FAILED_DISK,),
    )


def _is_brick_data_missing(context: HealContext, brick: Brick) -> bool:
    facts = context.brick_facts(brick)
    return facts.directory_exists is False or (
        facts.directory_exists is True and (facts.has_volume_id is False or facts.has_heal_index is False)
    )


def disk_full(context: HealContext) -> HealFinding | None:
    """Detect full bricks. A completely full brick shuts down, because its health check can't write its file."""
    full = [brick for brick in context.volume.bricks if _is_full(context, brick)]
    if not full:
        return None
    first = full[0]
    title = _("The disk of brick {brick} is full").format(brick=first.name)
    if len(full) > 1:
        title = _("The disks of {n} bricks are full").format(n=len(full))
    text = _("Only {free} is free. Self-heal cannot write the missing data, and the brick may shut down.")
    if first.online is False:
        text = _("Only {free} is free, so GlusterFS shut the brick down. It will shut down again if restarted.")
    text = text.format(free=format_size(_free_bytes(context, first)))
    free_space = _("Free up space on the disk by removing files that do not belong to the brick ({bricks}).")
    advice = (
        free_space.format(bricks=join_brick_names(full)),
        _("Then start the offline bricks and run a heal."),
        _("Never delete files inside the brick directory; delete them through a client."),
    )
    return HealFinding(cause=HealCause.DISK_FULL, severity=Severity.CRITICAL, title=title, text=text, advice=advice)


def _is_full(context: HealContext, brick: Brick) -> bool:
    free = _free_bytes(context, brick)
    facts = context.brick_facts(brick)
    inodes = facts.inodes_free if facts.inodes_free is not None else brick.inodes_free
    # file systems without a fixed number of inodes (btrfs) report 0, which is meaningless
    no_inodes = inodes == 0 and bool(brick.inodes)
    return (free is not None and free < MIN_FREE_BYTES) or no_inodes


def _free_bytes(context: HealContext, brick: Brick) -> int | None:
    facts = context.brick_facts(brick)
    return facts.free if facts.free is not None else brick.free


def disk_error(context: HealContext) -> HealFinding | None:
    """Detect a failed disk, or errors that the self-heal daemons logged while reading or writing a brick."""
    for brick in context.volume.bricks:
        if brick.disk_fault and not _is_brick_data_missing(context, brick):
            return HealFinding(
                cause=HealCause.DISK_ERROR,
                severity=Severity.CRITICAL,
                title=_("Brick {brick} cannot use its disk").format(brick=brick.name),
                text=brick.disk_fault.text,
                advice=(_("First repair or replace that disk."),),
                offered_actions=(HealAction.FAILED_DISK,),
            )
    errors = [
        (error, node)
        for node, facts in context.daemon_facts_by_node.items()
        for error in facts.errors
        if error.error in DISK_ERRORS
    ]
    if not errors:
        return None
    daemon_error, node = max(errors, key=lambda pair: pair[0].last_seen_at)
    title = _("The disk of brick {brick} is failing").format(brick=daemon_error.brick)
    text = _("The self-heal daemon on {node} received “{error}” from the brick in the last 15 minutes.")
    text = text.format(node=node, error=daemon_error.error)
    advice = (_("Check the kernel log on its node (dmesg). If the disk is failing, replace the brick."),)
    return HealFinding(
        cause=HealCause.DISK_ERROR,
        severity=Severity.CRITICAL,
        title=title,
        text=text,
        advice=advice,
        offered_actions=(HealAction.FAILED_DISK,),
    )


def peer_disconnected(context: HealContext) -> HealFinding | None:
    offline = [
        brick for brick in context.volume.bricks if brick.online is False and context.is_peer_disconnected(brick)
    ]
    if not offline:
        return None
    nodes = ", ".join(dict.fromkeys(brick.node_or_host for brick in offline))
    title = _("{nodes}: disconnected, {n} bricks are offline")
    if len(offline) == 1:
        title = _("{nodes} is disconnected and its brick is offline")
    title = title.format(nodes=nodes, n=len(offline))
    text = _("Changes made in the meantime are healed automatically once the bricks are back online.")
    bring_back = _(
        "Bring {nodes} back online, or start glusterd there (systemctl enable --now glusterd). "
        "The bricks start with glusterd."
    )
    no_reboot = _("Until then, do not reboot other nodes that host bricks of {volume}.").format(
        volume=context.volume.name
    )
    return HealFinding(
        cause=HealCause.PEER_DISCONNECTED,
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=(bring_back.format(nodes=nodes), no_reboot),
    )


def brick_down(context: HealContext) -> HealFinding | None:
    down = [brick for brick in context.volume.bricks if _is_startable(context, brick)]
    if not down:
        return None
    title = ngettext("Brick {bricks} is offline", "{n} bricks are offline: {bricks}", len(down))
    title = title.format(bricks=join_brick_names(down), n=len(down))
    text = _("The node is connected, but the brick process is not running. New changes remain pending until it is.")
    if len(down) > 1:
        text = _(
            "The nodes are connected, but the brick processes are not running. "
            "New changes remain pending until they are."
        )
    log = _("If it goes offline again, check its log in /var/log/glusterfs/bricks on {node}.")
    advice = (_("Start the offline bricks. Healing then starts automatically."), log.format(node=down[0].node_or_host))
    return HealFinding(
        cause=HealCause.BRICK_DOWN,
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=advice,
        offered_actions=(HealAction.START_BRICKS,),
    )


def _is_startable(context: HealContext, brick: Brick) -> bool:
    """Return whether the brick is offline on a connected node, with no known fault that would stop it again."""
    has_fault = (
        context.is_peer_disconnected(brick) or _is_brick_data_missing(context, brick) or _is_full(context, brick)
    )
    return brick.online is False and not has_fault and brick.disk_fault is None


def glusterd_hangs(context: HealContext) -> HealFinding | None:
    """Detect a hung glusterd that blocks the pool. Healing continues, but can't be triggered or monitored."""
    if not context.state.blocking_nodes:
        return None
    title = _("GlusterFS is waiting for {nodes}").format(nodes=", ".join(context.state.blocking_nodes))
    status_age = _("The brick status has not been read yet.")
    if context.state.status_read_at:
        status_age = _("Brick status as of {time}.").format(time=short_time(context.state.status_read_at))
    text = _("Healing continues between the other bricks, but cannot be triggered or monitored in the meantime.")
    return HealFinding(
        cause=HealCause.GLUSTERD_HANGS,
        severity=Severity.WARN,
        title=title,
        text=f"{text} {status_age}",
        advice=context.unknown_status_advice,
    )


def daemon_off(context: HealContext) -> HealFinding | None:
    option = heal_daemon_option(context.volume)
    if context.options.get(option, "on").casefold() not in OFF_VALUES:
        return None
    title = _("The self-heal daemon is disabled for {volume}").format(volume=context.volume.name)
    text = _("After a failure, the replicas would not be healed automatically.")
    if context.heal_pending:
        text = _("Automatic self-heal is not running.")
    advice = (_("Enable the self-heal daemon again ({option}).").format(option=option),)
    return HealFinding(
        cause=HealCause.DAEMON_DISABLED,
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=advice,
        offered_actions=(HealAction.ENABLE_SELF_HEAL,),
    )


def daemon_down(context: HealContext) -> HealFinding | None:
    down = [] if daemon_off(context) else _nodes_without_daemon(context)
    if not down:
        return None
    title = ngettext(
        "The self-heal daemon is not running on {nodes}",
        "The self-heal daemon is not running on {n} nodes: {nodes}",
        len(down),
    )
    title = title.format(nodes=", ".join(down), n=len(down))
    text = _("Automatic self-heal is not running.")
    if any(
        context.volume.shd_online.get(brick.node_or_host) and brick.node_or_host not in down
        for brick in context.volume.bricks
    ):
        text = _("The daemons on other nodes heal the entries that their own bricks list; the rest remain pending.")
    advice = (
        _("Start the volume's offline bricks and daemons. Running ones are unaffected."),
        _("If it exits again, check /var/log/glusterfs/glustershd.log."),
    )
    return HealFinding(
        cause=HealCause.DAEMON_DOWN,
        severity=Severity.WARN,
        title=title,
        text=text,
        advice=advice,
        offered_actions=(HealAction.START_BRICKS,),
    )


def _nodes_without_daemon(context: HealContext) -> list[str]:
    """Return the nodes without a running daemon.

    Either two consecutive probes show that, or the pool reports it and the more recent probe doesn't contradict it.
    """

    def lacks_daemon(node: str) -> bool:
        running = context.daemon_facts(node).running
        was_running = context.previous_daemon_facts(node).running
        return (running is False and was_running is False) or (
            context.volume.shd_online.get(node) is False and running is not True
        )

    nodes = dict.fromkeys(
        brick.node_or_host for brick in context.volume.bricks if not context.is_peer_disconnected(brick)
    )
    return list(filter(lacks_daemon, nodes))


def daemon_suspended(context: HealContext) -> HealFinding | None:
    """Detect suspended daemons, which keep the locks on the entries they were healing."""
    suspended = [node for node, facts in context.daemon_facts_by_node.items() if facts.suspended]
    if not suspended:
        return None
    title = _("The self-heal daemon on {nodes} is suspended").format(nodes=", ".join(suspended))
    text = _("Its process was suspended by a stop signal or a debugger. The entries it was healing remain locked.")
    advice = (_("Resume it (kill -CONT), or kill it (kill -9) and start the volume's offline bricks and daemons."),)
    return HealFinding(cause=HealCause.DAEMON_SUSPENDED, severity=Severity.WARN, title=title, text=text, advice=advice)


def no_network(context: HealContext) -> HealFinding | None:
    """Detect a daemon that had no connection to an online brick in two probes, due to a firewall or a wrong name."""
    working = {
        node: facts for node, facts in context.daemon_facts_by_node.items() if facts.running and not facts.suspended
    }
    disconnected = {
        node: facts.disconnected_bricks & context.previous_daemon_facts(node).disconnected_bricks
        for node, facts in working.items()
    }
    pairs = (
        (n, brick)
        for n, names in disconnected.items()
        for brick in context.volume.bricks
        if brick.online and brick.name in names
    )
    node, brick = next(pairs, ("", None))
    if brick is None:
        return None
    values = {"node": node, "brick": brick.name, "host": brick.host, "other": brick.node_or_host, "port": brick.port}
    title = _("The self-heal daemon on {node} has no connection to brick {brick}").format(**values)
    text = _(
        "The brick is online, but the self-heal daemon cannot reach its port {port}, so it cannot heal files to or "
        "from this brick."
    )
    advice = (
        _("Check the firewall and network between {node} and {other}, port {port}.").format(**values),
        _("Check that {node} resolves {host} to the correct address.").format(**values),
    )
    return HealFinding(
        cause=HealCause.NO_NETWORK, severity=Severity.WARN, title=title, text=text.format(**values), advice=advice
    )
