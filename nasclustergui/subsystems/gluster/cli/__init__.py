"""The argument parsers of the `gluster` commands.

They are built on every command-line start, so this module must stay cheap to import. The handlers (`handler(session,
options) -> Exit`) are loaded on demand.
"""

import argparse
from typing import Any

from nasclustergui.console.commands import (
    CommandGroup,
    add_common_options,
    add_positional_words,
    complete_keywords,
    whole_number,
)
from nasclustergui.console.snapshot_schedules import add_schedule_arguments
from nasclustergui.core.i18n import _

HEAL_WATCH_SECONDS = 25.0  # long enough for a running heal to show progress
QUORUM_RULE_SYNTAX = "auto|fixed N|none|default|server on|server off|ratio PERCENT"


def add(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    volume = _add_group(subparsers, "volume", _("manage volumes: list, create, expand, heal, options, quotas …"))
    for add_commands in (_add_volume_commands, _add_brick_commands, _add_option_commands, _add_feature_commands):
        add_commands(volume)
    _add_verify_command(volume)
    _add_benchmark_commands(volume)
    _add_peer_commands(_add_group(subparsers, "peer", _("manage peers: list, probe, detach, repair …")))
    _add_snapshot_commands(_add_group(subparsers, "snapshot", _("manage snapshots: list, create, restore, schedule …")))
    _add_thin_pool_commands(_add_group(subparsers, "thin-pool", _("manage the LVM thin pools below the bricks")))
    _add_guard_commands(_add_group(subparsers, "guard", _("keep bricks from losing writes unnoticed")))


def _add_group(subparsers: Any, name: str, text: str) -> CommandGroup:
    """Add a command group. `subparsers` is argparse's subparsers action, which has no public type."""
    parser = subparsers.add_parser(name, help=text, description=text)
    return CommandGroup(
        parser.add_subparsers(dest="action", required=True, metavar="COMMAND"),
        "nasclustergui.subsystems.gluster",
        add_common_options,
    )


def _add_volume_command(
    group: CommandGroup, name: str, text: str, handler: str = "volumes.cli:run", *, change: bool = True
) -> argparse.ArgumentParser:
    """Add a command whose first argument is a volume name. `change` marks one that can modify the cluster."""
    parser = group.add_command(name, text, handler, runs_plan=change)
    parser.add_argument("name", metavar="NAME", help=_("volume name"))
    return parser


def _add_volume_commands(group: CommandGroup) -> None:
    group.add_command("list", _("list all volumes"), "volumes.cli:run")
    show = group.add_command("show", _("show a volume and its bricks"), "volumes.cli:run")
    status = group.add_command("status", _("list the bricks with their processes and free space"), "volumes.cli:status")
    for parser in (show, status):
        parser.add_argument("name", nargs="?", default="all", metavar="NAME", help=_("volume name (default: all)"))
    create = _add_volume_command(group, "create", _("create and start a volume"))
    shape = "[replica N [arbiter 1 | thin-arbiter 1] | disperse N redundancy N] NODE:/PATH … [force]"
    create.add_argument("words", nargs="+", metavar="ARGUMENT", help=shape)
    set_aside_help = _("rename existing brick directories instead of rejecting or reusing them")
    create.add_argument("--set-aside", action="store_true", help=set_aside_help)
    create.add_argument("--no-start", action="store_true", help=_("do not start the volume"))
    start = _add_volume_command(group, "start", _("start a volume"))
    start.add_argument("force", nargs="?", choices=["force"], help=_("also start offline bricks"))
    _add_volume_command(group, "stop", _("stop a volume; clients lose access"))
    _add_volume_command(group, "delete", _("delete a volume; its files remain on the bricks"))
    add_brick = _add_volume_command(group, "add-brick", _("expand a volume by adding bricks"))
    add_brick.add_argument("words", nargs="+", metavar="ARGUMENT", help="[replica N [arbiter 1]] NODE:/PATH … [force]")
    add_brick.add_argument("--set-aside", action="store_true", help=set_aside_help)
    add_brick.add_argument("--rebalance", action="store_true", help=_("rebalance afterwards"))
    rebalance = group.add_command(
        "rebalance", _("redistribute files across all bricks"), "rebalance.cli:run", runs_plan=True
    )
    action_help = _("the action; repair restarts a rebalance after a node failure")
    add_positional_words(rebalance, ("NAME", _("volume name")), ("start|status|stop|repair", action_help))
    rebalance.add_argument("--watch", action="store_true", help=_("with status: follow the progress until it ends"))
    rebalance.add_argument(
        "--wait",
        action="store_true",
        help=_("with repair: first wait for the rebalance that is still running on a node"),
    )
    rebalance.add_argument(
        "--fix-layout", action="store_true", help=_("only fix the layout so that new files use the new bricks")
    )
    text = _("start a heal, list pending entries or diagnose a stalled heal")
    heal = _add_volume_command(group, "heal", text, "heal.cli:run")
    form = _(
        "full: compare every file; info: list or count pending entries; diagnose: "
        "find out why a heal has stalled (default: index heal)"
    )
    words = heal.add_argument("form", nargs="*", metavar="full | info [summary] | diagnose", help=form)
    complete_keywords(words, "full info diagnose")
    heal.add_argument("--full", action="store_true", help=_("compare every file"))
    watch = _("with diagnose: how long to observe the backlog if no cause is obvious")
    heal.add_argument("--watch", type=float, default=HEAL_WATCH_SECONDS, metavar="SECONDS", help=watch)


def _add_brick_commands(group: CommandGroup) -> None:
    text = _("give all sets the same directory attributes, such as Windows ACLs")
    _add_volume_command(group, "repair-attributes", text, "attributes.cli:run")
    text = _("shrink a volume: migrate the files, then remove the bricks")
    remove = _add_volume_command(group, "remove-brick", text, "bricks.cli:remove")
    form = "[replica N] NODE:/PATH … [start|status|stop|commit|force]"
    remove.add_argument("words", nargs="*", metavar="ARGUMENT", help=form)
    remove.add_argument(
        "--guided", action="store_true", help=_("run all stages in one go; the default if no action is given")
    )
    retry = _("stop and restart a removal that did not migrate all files")
    remove.add_argument("--retry", action="store_true", help=retry)
    lose_help = _("with replica: proceed even if this removes the only good replica of a file")
    remove.add_argument("--lose-only-copy", action="store_true", help=lose_help)
    failed_disk = _add_volume_command(
        group,
        "failed-disk",
        _("find a failed disk, replace it, then heal and verify"),
        "disk_replacement.cli:failed_disk",
    )
    failed_disk.add_argument("--brick", metavar="NODE:/PATH", default="", help=_("plan the replacement of this brick"))
    remedy = failed_disk.add_mutually_exclusive_group()
    remedy.add_argument("--unmount", action="store_true", help=_("stop the bricks on the failed disk and unmount it"))
    remedy.add_argument("--to", metavar="NODE:/PATH", default="", help=_("move the brick to another disk"))
    replace = _add_volume_command(
        group, "replace-brick", _("move a brick to another disk"), "disk_replacement.cli:replace_brick"
    )
    replace.add_argument("old", metavar="OLD", help=_("the current brick, as NODE:/PATH"))
    replace.add_argument("new", metavar="NEW", help=_("the new location, as NODE:/PATH"))
    replace.add_argument(
        "rest", nargs="*", metavar="commit force", help=_("optional; accepted for compatibility with the gluster CLI")
    )
    reset = _add_volume_command(
        group, "reset-brick", _("empty a brick and rebuild it by self-heal"), "disk_replacement.cli:reset_brick"
    )
    reset.add_argument("brick", metavar="BRICK", help=_("NODE:/PATH"))
    stage_help = _("take the brick offline (start), then bring it back empty (commit)")
    words = reset.add_argument("rest", nargs="+", metavar="start | BRICK commit", help=stage_help)
    complete_keywords(words, "start", "commit")
    set_aside_help = _("rename an existing brick directory instead of rejecting it")
    risk_help = _("allow a second brick of a set on the same node, or a disk that may be too small")
    lose_help = _("proceed even if the only good replica of a file is lost")
    for parser in (failed_disk, replace, reset):
        parser.add_argument("--set-aside", action="store_true", help=set_aside_help)
        parser.add_argument("--accept-risk", action="store_true", help=risk_help)
        parser.add_argument("--lose-only-copy", action="store_true", help=lose_help)


def _add_option_commands(group: CommandGroup) -> None:
    """Add the commands for volume options. The volume name "all" stands for the pool."""
    text = _("show the effective options of a volume, or of the pool with “all”")
    get = _add_volume_command(group, "get", text, "options.cli:get", change=False)
    get.add_argument("option", nargs="?", default="all", metavar="OPTION|all", help=_("option name (default: all)"))
    text = _("list the available options with their descriptions")
    listing = _add_volume_command(group, "options", text, "options.cli:listing", change=False)
    listing.add_argument("--search", metavar="TEXT", default="", help=_("search names, values and descriptions"))
    listing.add_argument("--changed", action="store_true", help=_("show only explicitly set options"))
    set_ = _add_volume_command(group, "set", _("set options or apply an option group"), "options.cli:set_options")
    set_.add_argument(
        "words", nargs="+", metavar="ARGUMENT", help=_("OPTION VALUE … or group NAME (virt, small-files …)")
    )
    reset = _add_volume_command(group, "reset", _("reset options to their defaults"), "options.cli:reset")
    reset.add_argument(
        "words", nargs="*", metavar="OPTION", help=_("options to reset; none or “all” resets all manually set ones")
    )


def _add_feature_commands(group: CommandGroup) -> None:
    """Add the remaining volume commands. Their arguments follow the order of the gluster CLI."""
    bitrot = _add_volume_command(
        group, "bitrot", _("detect and repair files that are corrupted on disk"), "bitrot.cli:run"
    )
    text = "enable | disable | scrub status|ondemand|pause|resume | scrub-frequency F | scrub-throttle T"
    words = bitrot.add_argument(
        "words", nargs="+", metavar="ACTION", help=f"{text} | signing-time SECONDS | heal [PATH …]"
    )
    complete_keywords(words, "enable disable scrub scrub-frequency scrub-throttle signing-time heal")
    clients = _add_volume_command(
        group, "clients", _("list the clients connected to a volume"), "clients.cli:clients", change=False
    )
    clients.add_argument("--daemons", action="store_true", help=_("include the pool's own daemons"))
    geo = _add_volume_command(
        group, "geo-replication", _("replicate a volume to another pool"), "geo_replication.cli:run"
    )
    text = "status | create | start | stop | pause | resume | delete [reset-sync-time] | config [OPTION [VALUE]]"
    words = geo.add_argument("words", nargs="+", metavar="[USER@]HOST::VOLUME ACTION", help=text)
    complete_keywords(words, "status", "status create start stop pause resume delete config")
    geo.add_argument("--no-start", action="store_true", help=_("with create: do not start the session"))
    profile = _add_volume_command(
        group, "profile", _("measure the latency of file operations on the bricks"), "performance.cli:profile"
    )
    profile.add_argument(
        "operation", choices=["start", "stop", "info"], help=_("start or stop profiling, or show the results")
    )
    profile.add_argument("--brick", default="", metavar="NODE:/PATH", help=_("show only this brick"))
    top = _add_volume_command(group, "top", _("list the most frequently used files"), "performance.cli:top")
    metrics = ("open", "read", "write", "opendir", "readdir", "read-perf", "write-perf", "clear")
    top.add_argument("operation", choices=metrics, help=_("the metric to sort by; clear resets the counters"))
    top.add_argument("--list", type=int, default=10, metavar="N", help=_("number of files per brick"))
    text = _("with read-perf and write-perf: block size for the brick benchmark")
    top.add_argument("--bs", type=int, default=0, metavar="BYTES", help=text)
    top.add_argument(
        "--count", type=int, default=0, metavar="N", help=_("with read-perf and write-perf: number of blocks")
    )
    text = _("show the quorum settings and the effect of one more failure, or change them")
    rule = _add_volume_command(group, "quorum", text, "quorum.cli:quorum")
    words = rule.add_argument(
        "words", nargs="*", metavar=QUORUM_RULE_SYNTAX, help=_("the new setting; omit it to show the current ones")
    )
    complete_keywords(words, "auto fixed none default server ratio")
    text = (
        "enable | disable | list | limit-usage PATH SIZE [PERCENT] | limit-objects PATH NUMBER [PERCENT] | "
        "remove PATH | remove-objects PATH | default-soft-limit PERCENT | alert-time|soft-timeout|hard-timeout TIME"
    )
    quota = _add_volume_command(group, "quota", _("manage directory quotas"), "quota.cli:run")
    complete_keywords(
        quota.add_argument("words", nargs="+", metavar="ARGUMENT", help=text),
        "enable disable list limit-usage limit-objects remove remove-objects default-soft-limit alert-time "
        "soft-timeout hard-timeout",
    )
    split = _add_volume_command(group, "split-brain", _("list and resolve files in split-brain"), "split_brain.cli:run")
    split.add_argument(
        "operation", choices=["list", "show", "resolve"], help=_("list all entries, show details or resolve them")
    )
    split.add_argument("paths", nargs="*", metavar="PATH", help=_("path within the volume (/dir/file), or gfid:…"))
    split.add_argument(
        "--all", action="store_true", help=_("resolve all entries that the selected --policy can resolve")
    )
    policies = ["bigger-file", "latest-mtime", "source-brick"]
    split.add_argument("--policy", choices=policies, help=_("with resolve: how to select the source replica"))
    split.add_argument(
        "--brick", default="", metavar="NODE:/PATH", help=_("the source brick for the source-brick policy")
    )
    split.add_argument(
        "--no-keep", action="store_true", help=_("do not keep a backup of the discarded replicas on their nodes")
    )
    split.add_argument(
        "--checksums", action="store_true", help=_("with show: read the files and compare their checksums")
    )


def _add_verify_command(group: CommandGroup) -> None:
    verify = _add_volume_command(group, "verify", _("compare the replicas and repair differences"), "replicas.cli:run")
    form = (
        "[start] | status | pause | resume | repair [PATH …] | schedule daily|weekly|monthly|off"
        " | replaced | restore PATH … | acknowledge [PATH …]"
    )
    words = verify.add_argument("words", nargs="*", metavar="ACTION", help=form)
    complete_keywords(words, "start status pause resume repair schedule replaced restore acknowledge")
    text = _("the files whose content is compared (default: all)")
    verify.add_argument("--content", choices=["all", "recent", "none"], default="all", help=text)
    text = _("speed limit for each brick in MiB/s, or 0 for none (default: 100)")
    verify.add_argument("--rate", type=whole_number, default=100, metavar="N", help=text)
    text = _("with schedule: the hour at which it starts (default: 2)")
    verify.add_argument("--hour", type=whole_number, default=2, metavar="N", help=text)
    verify.add_argument("--watch", action="store_true", help=_("with status: follow the progress until it ends"))
    text = _(
        "with repair: take the named paths, or all that have no majority, from this brick; "
        "with restore and acknowledge: only the copies of this brick"
    )
    verify.add_argument("--source", default="", metavar="NODE:/PATH", help=text)


def _add_benchmark_commands(group: CommandGroup) -> None:
    text = _("measure a volume with fio and find its bottleneck")
    run = _add_volume_command(group, "benchmark", text, "benchmark.cli:benchmark")
    node_help = _("a node that acts as a client; can be repeated (default: the node of the brick)")
    run.add_argument("--node", action="append", default=[], metavar="NODE", help=node_help)
    brick_help = _("measure the disks of this brick's set (default: the first brick)")
    run.add_argument("--brick", default="", metavar="NODE:/PATH", help=brick_help)
    run.add_argument("--size", type=whole_number, metavar="MIB", help=_("size of the test file (default: 1024)"))
    run.add_argument("--seconds", type=whole_number, help=_("duration of each workload (default: 10)"))
    run.add_argument("--port", type=whole_number, help=_("port for the network test (default: 60999)"))
    text = _("list, show and compare saved benchmark runs")
    results = _add_volume_command(group, "benchmark-results", text, "benchmark.cli:results", change=False)
    results.add_argument("number", nargs="?", type=whole_number, metavar="RUN", help=_("number of the run to show"))
    compare_help = _("compare with this run (default: the previous one with the same settings)")
    results.add_argument("--compare", type=whole_number, metavar="RUN", help=compare_help)


def _add_peer_commands(group: CommandGroup) -> None:
    group.add_command("list", _("show all peers, querying each one directly"), "peers.cli:status")
    group.add_show_command(_("show a peer"), "peers.cli:status")
    group.add_command("diagnose", _("diagnose why a peer is rejected"), "peers.cli:diagnose")
    text = _("add a host to the pool, or add another name for a peer")
    probe = group.add_command("probe", text, "peers.cli:probe", runs_plan=True)
    probe.add_argument("host", metavar="HOST", help=_("host name or address"))
    detach = group.add_command("detach", _("remove a peer that hosts no bricks"), "peers.cli:detach", runs_plan=True)
    detach.add_argument("host", metavar="HOST", help=_("the peer's host name in the pool"))
    detach.add_argument("force", nargs="?", choices=["force"], help=_("detach a peer that is permanently offline"))
    text = _("repair a rejected peer with the configuration that most peers have")
    repair = group.add_command("repair", text, "peers.cli:repair", runs_plan=True)
    repair.add_argument("host", metavar="NODE", help=_("the rejected node"))
    restart = group.add_command("restart", _("restart a hung glusterd"), "peers.cli:restart", runs_plan=True)
    restart.add_argument("host", metavar="NODE", help=_("the node on which glusterd is hung"))
    text = _("let glusterd start without a disk or a snapshot, and mount late disks")
    guard = group.add_command("boot-guard", text, "peers.cli:install_boot_guard", runs_plan=True)
    guard.add_argument("nodes", nargs="*", metavar="NODE", help=_("the nodes; by default all peers"))


def _add_snapshot_commands(group: CommandGroup) -> None:
    """Add the snapshot commands of the gluster CLI, plus `schedule`, which it does not have."""
    text = _("show the limits and which volumes support snapshots")
    for parser in (
        group.add_command("list", _("list snapshots"), "snapshots.cli:show_list"),
        group.add_command("limits", text, "snapshots.cli:show_info"),
    ):
        parser.add_argument(
            "volume", nargs="?", default="", metavar="VOLUME", help=_("restrict the output to this name")
        )
    show = group.add_command("show", _("show a snapshot's bricks"), "snapshots.cli:show_status")
    group.add_command("schedules", _("list snapshot schedules"), "snapshots.cli:show_schedules")

    def change(name: str, text: str) -> argparse.ArgumentParser:
        return group.add_command(name, text, "snapshots.cli:change", runs_plan=True)

    create = change("create", _("create a snapshot with exactly this name"))
    create.add_argument("snapshot", metavar="NAME", help=_("name of the new snapshot"))
    create.add_argument("volume", metavar="VOLUME", help=_("volume name"))
    extra_metavar = "[VOLUME …] [no-timestamp] [description TEXT]"
    create.add_argument("rest", nargs="*", metavar=extra_metavar, help=_("no-timestamp is implied"))
    activate = change("activate", _("activate a snapshot so that clients can mount it"))
    deactivate = change("deactivate", _("deactivate a snapshot"))
    clone = change("clone", _("create a new volume from a snapshot"))
    clone.add_argument("volume", metavar="VOLUME", help=_("name of the new volume"))
    restore = change("restore", _("restore a volume from a snapshot"))
    restore.add_argument("--keep", default="", metavar="NAME", help=_("first save the current state as snapshot NAME"))
    for parser in (show, activate, deactivate, clone, restore):
        parser.add_argument("snapshot", metavar="NAME", help=_("snapshot name"))
    delete = change("delete", _("delete one snapshot or all snapshots of a volume"))
    target_help = _("a snapshot, or the volume whose snapshots to delete")
    delete.add_argument("words", nargs="+", metavar="NAME | volume VOLUME", help=target_help)
    text = "snap-max-hard-limit N, snap-max-soft-limit PERCENT, auto-delete on|off, activate-on-create on|off"
    change("config", _("set snapshot limits")).add_argument(
        "words", nargs="+", metavar="[VOLUME] OPTION VALUE", help=text
    )
    schedule = change("schedule", _("create snapshots on a schedule"))
    schedule.add_argument("volume", metavar="VOLUME", help=_("volume name"))
    add_schedule_arguments(schedule)


def _add_guard_commands(group: CommandGroup) -> None:
    group.add_command("install", _("install the brick guard on all peers"), "guard.cli:install", runs_plan=True)
    text = _("let the guard delete old scheduled snapshots when a thin pool runs out of space")
    deletion = _add_volume_command(group, "auto-delete", text, "guard.cli:set_snapshot_deletion")
    deletion.add_argument("setting", choices=("on", "off"), help=_("whether snapshots may be deleted"))
    text = _("dismiss the warning about lost writes on bricks that cannot be compared")
    _add_volume_command(group, "dismiss", text, "guard.cli:dismiss")


def _add_thin_pool_commands(group: CommandGroup) -> None:
    group.add_command("list", _("show the usage of the thin pools on the reachable nodes"), "thin_pools.cli:show_list")
    grow = group.add_command(
        "grow", _("give a thin pool more space for snapshots"), "thin_pools.cli:grow", runs_plan=True
    )
    grow.add_argument("pool", metavar="NODE:GROUP/POOL", help=_("the thin pool, as listed"))
    grow.add_argument("--disk", default="", metavar="DISK", help=_("a blank disk to add to its volume group"))
    grow.add_argument(
        "--size", default="", metavar="SIZE", help=_("the new size, such as 2T (default: as large as possible)")
    )
    text = _("wipe the disk of one brick, format it with thin LVM and heal the brick")
    convert = _add_volume_command(group, "convert", text, "thin_pools.cli:convert")
    convert.add_argument(
        "--brick", default="", metavar="NODE:/PATH", help=_("the brick (default: the first that is not on thin LVM)")
    )
