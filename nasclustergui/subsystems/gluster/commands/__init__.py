"""Builders for gluster CLI commands, named in the CLI's own word order.

Each builder returns a `Command` whose arguments are a list, never a shell line. The docstring of a query names its
parser. The other commands are changes, whose responses `changes.require_change_succeeded` evaluates.
"""

from collections.abc import Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.resources import load_compact_script, load_script

LOCK = "gluster"  # the `Command.lock_name` of commands that take a glusterd lock; they are sent one at a time
READ_TIMEOUT = 5  # seconds, for queries that take no lock
STATUS_TIMEOUT = 8  # for queries that take the lock; by default an unplugged node would block them for 120 s
CHANGE_TIMEOUT = 60  # `rebalance start` alone blocks for 10 s
HEAL_INFO_TIMEOUT = 180  # `heal info` visits every entry: 66 s measured for 3,000 entries
TIMEOUT_MARGIN = 4.0  # seconds by which our own timeout exceeds the CLI's


def gluster(*words: str, timeout: int = READ_TIMEOUT, locks_glusterd: bool = False, xml: bool = True) -> Command:
    """Build `gluster --mode=script --timeout=T --xml …`.

    `locks_glusterd` marks a command that takes a cluster or volume lock.
    """
    options = ("--mode=script", f"--timeout={timeout}", *(("--xml",) if xml else ()))
    return Command(
        ("gluster", *options, *words), timeout=timeout + TIMEOUT_MARGIN, lock_name=LOCK if locks_glusterd else ""
    )


def _change(*words: str) -> Command:
    return gluster(*words, timeout=CHANGE_TIMEOUT, locks_glusterd=True)


def _force(force: bool) -> tuple[str, ...]:
    return ("force",) if force else ()


def version() -> Command:
    """Build the version query. Parsed by `misc.parse_version`."""
    return Command(("gluster", "--version"), timeout=READ_TIMEOUT + TIMEOUT_MARGIN)


def pool_list() -> Command:
    """List all peers, with the queried node as "localhost". Takes no glusterd lock. Parsed by `peers.parse_peers`."""
    return gluster("pool", "list")


def definitions_checksum() -> Command:
    """Print a checksum that changes whenever the output of `pool_list` or `volume_info` does, at far lower cost."""
    script = load_compact_script("gluster", "glusterd.pl", "definitions.pl")
    return Command(("sh", "-c", 'exec perl -e "$1"', "sh", script), timeout=3.0)


def peer_probe(host: str) -> Command:
    """Add a host to the pool. This also succeeds if it is already a peer."""
    return _change("peer", "probe", host)


def peer_detach(host: str, force: bool = False) -> Command:
    return _change("peer", "detach", host, *_force(force))


def volume_info(volume: str = "all", xml: bool = True) -> Command:
    """Query volume definitions. Takes no glusterd lock. Parsed by `volumes.parse_volumes` or `parse_volumes_plain`."""
    return gluster("volume", "info", volume, xml=xml)


def volume_status(volume: str = "all", section: str = "") -> Command:
    """Query volume status. Takes the lock of each volume. Parsed by `status.parse_status`.

    `section` is "", "detail", "tasks", "clients" and so on.
    """
    return gluster(
        "volume", "status", volume, *((section,) if section else ()), timeout=STATUS_TIMEOUT, locks_glusterd=True
    )


def volume_create(
    volume: str,
    bricks: Sequence[str],
    *,
    replica: int = 1,
    arbiter: int = 0,
    thin_arbiter: str = "",
    disperse: int = 0,
    redundancy: int = 0,
    transport: str = "",
    force: bool = False,
) -> Command:
    """Create a volume. `replica` includes the arbiter, and `disperse` includes the redundancy bricks."""
    words = ["volume", "create", volume]
    if replica > 1:
        words += ["replica", str(replica), *(("arbiter", str(arbiter)) if arbiter else ())]
    if thin_arbiter:
        words += ["thin-arbiter", "1"]
        bricks = [*bricks, thin_arbiter]
    if disperse:
        words += ["disperse", str(disperse), "redundancy", str(redundancy)]
    if transport:
        words += ["transport", transport]
    return _change(*words, *bricks, *_force(force))


def volume_start(volume: str, force: bool = False) -> Command:
    """Start a volume. With `force`, also start the offline bricks and self-heal daemons of a started volume."""
    return _change("volume", "start", volume, *_force(force))


def volume_stop(volume: str, force: bool = False) -> Command:
    """Stop a volume. `force` also stops one that is rebalancing, and clears a stale rebalance."""
    return _change("volume", "stop", volume, *_force(force))


def volume_delete(volume: str) -> Command:
    """Delete a stopped volume. Its bricks keep their files and their volume ID attribute."""
    return _change("volume", "delete", volume)


def volume_add_brick(
    volume: str, bricks: Sequence[str], *, replica: int = 0, arbiter: int = 0, force: bool = False
) -> Command:
    """Add complete sets or, if `replica` is given, one more replica to each set."""
    count = ("replica", str(replica), *(("arbiter", str(arbiter)) if arbiter else ())) if replica else ()
    return _change("volume", "add-brick", volume, *count, *bricks, *_force(force))


def volume_remove_brick(volume: str, bricks: Sequence[str], action: str, *, replica: int = 0) -> Command:
    """Build a remove-brick command. The status is parsed by `tasks.parse_remove_brick`.

    Args:
        action: start, status, stop, commit or force.
        replica: The new replica count, to remove bricks from their sets. GlusterFS requires force for this.
    """
    timeout = STATUS_TIMEOUT if action == "status" else CHANGE_TIMEOUT
    count = ("replica", str(replica)) if replica else ()
    return gluster("volume", "remove-brick", volume, *count, *bricks, action, timeout=timeout, locks_glusterd=True)


def volume_rebalance(volume: str, action: str, fix_layout: bool = False, force: bool = False) -> Command:
    """Start, query ("status") or stop a rebalance. Status and stop are parsed by `tasks.parse_rebalance`."""
    timeout = STATUS_TIMEOUT if action == "status" else CHANGE_TIMEOUT
    kind = ("fix-layout",) if fix_layout and action == "start" else ()
    return gluster("volume", "rebalance", volume, *kind, action, *_force(force), timeout=timeout, locks_glusterd=True)


def volume_heal(volume: str, full: bool = False) -> Command:
    """Trigger a heal. The response is plain text even with `--xml`. Parsed by `heal.parse_launch`."""
    return _change("volume", "heal", volume, *(("full",) if full else ()))


def volume_heal_info(volume: str, section: str = "", xml: bool = True) -> Command:
    """List entries pending heal. Slow, but takes no lock. Parsed by `heal.parse_heal_info`.

    `section` is "", "summary" or "split-brain".
    """
    words = ("volume", "heal", volume, "info", *((section,) if section else ()))
    return gluster(*words, timeout=HEAL_INFO_TIMEOUT, xml=xml)


def volume_heal_count(volume: str) -> Command:
    """Count the entries pending heal of a replicated volume. Takes its lock. Parsed by `heal.parse_heal_count`."""
    return gluster("volume", "heal", volume, "statistics", "heal-count", timeout=STATUS_TIMEOUT, locks_glusterd=True)


def volume_heal_statistics(volume: str) -> Command:
    """Query the self-heal daemons' recent crawls. Takes the volume lock. Parsed by `heal.parse_crawls`."""
    return gluster("volume", "heal", volume, "statistics", timeout=STATUS_TIMEOUT, locks_glusterd=True)


def volume_set_help() -> Command:
    """Query the catalogue of options. Parsed by `misc.parse_option_help`."""
    return gluster("volume", "set", "help-xml")


MAX_INSPECTED_ENTRIES = 100  # entries per brick whose extended attributes are inspected
INDEX_SCRIPT = load_script("gluster", "heal_index.sh").with_constants(MAX_INSPECTED_ENTRIES=MAX_INSPECTED_ENTRIES)


def heal_indices(paths: Sequence[str]) -> Command:
    """Count the entries pending heal directly in the bricks' indices. Parsed by `heal.parse_indices`.

    This gives the same numbers as `heal … statistics heal-count`, but also works for dispersed volumes and needs no
    volume lock, which makes parallel calls of that command fail.
    """
    return Command(("sh", "-c", INDEX_SCRIPT, "sh", *paths), timeout=10.0)


def brick_processes() -> Command:
    """List the brick processes on a node, independently of glusterd. Parsed by `status.parse_brick_processes`."""
    return Command(("ps", "-ww", "-C", "glusterfsd", "-o", "args="), timeout=5.0)
