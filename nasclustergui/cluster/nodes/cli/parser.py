"""The arguments of the `node …` commands.

This module is loaded for every such command, so the handlers (`run(session, options) -> Exit`) are only named here and
imported on demand.
"""

import argparse

from nasclustergui.console.commands import CommandGroup, duration_in_seconds, non_negative_int
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeRole

SEVERITIES = ("debug", "info", "notice", "warning", "error", "critical")


def add_node_commands(commands: CommandGroup) -> None:
    listing = commands.add_command(
        "list", _("list the nodes with their role, status and load"), "cli.status:list_nodes"
    )
    listing.add_argument("--no-probes", action="store_true", help=_("do not check client access, which is faster"))
    _add_activity_command(commands)
    _with_node_argument(
        commands.add_command(
            "show",
            _("show a node's hardware, disks with SMART data, network, software and clock"),
            "cluster.nodes.cli.machine:show",
        )
    )
    _add_join_commands(commands)
    _add_logs_command(commands)
    _add_role_commands(commands)
    _add_leave_commands(commands)
    _add_rebuild_commands(commands)
    _add_address_commands(commands)
    _add_disk_commands(commands)
    _add_program_commands(commands)
    _add_reboot_commands(commands)
    shutdown_help = _("power off one node if the reboot check allows it")
    _with_node_argument(
        commands.add_command("shutdown", shutdown_help, "cluster.power.cli:shut_down_node", runs_plan=True)
    )
    _add_maintain_command(commands)
    _add_install_packages_command(commands)
    simulate = commands.add_command(
        "simulate-failure",
        _("simulate the failure of nodes or disks; changes nothing"),
        "cluster.impact.cli:simulate",
    )
    simulate.add_argument(
        "names",
        nargs="*",
        metavar="NAME",
        help=_("a node of the profile; without any, show which failures the cluster tolerates"),
    )
    disk = _("a disk that holds data; may be repeated")
    simulate.add_argument("--disk", action="append", default=[], metavar="NODE:DEVICE", help=disk)
    commands.add_command(
        "versions", _("list the software versions on all nodes, mismatches first"), "cluster.nodes.cli.machine:versions"
    )
    commands.add_command(
        "clock", _("compare the nodes' clocks with this workstation and each other"), "cluster.nodes.cli.machine:clocks"
    )


def _add_rebuild_commands(commands: CommandGroup) -> None:
    rebuild_help = _("restore a reinstalled node from the other nodes, keeping the data on its disks")
    rebuild = commands.add_command("rebuild", rebuild_help, "cluster.rebuild.cli:rebuild", runs_plan=True)
    _with_node_argument(rebuild).set_defaults(new=None, host="")
    replace_help = _("put a new machine in the place of a node that is gone for good")
    replace = commands.add_command("replace", replace_help, "cluster.rebuild.cli:rebuild", runs_plan=True)
    replace.add_argument("name", metavar="OLD", help=_("a node of the profile"))
    replace.add_argument("new", metavar="NEW", help=_("the node that takes its place"))
    replace.add_argument("--host", default="", help=_("the new machine's address, unless it is in the profile"))
    for parser in (rebuild, replace):
        parser.set_defaults(needs_cluster=False)
        trust = _("accept the machine's new host key if it has this fingerprint, as read on its console")
        parser.add_argument("--trust", "--fingerprint", metavar="FINGERPRINT", default="", help=trust)
        password = _("read the SSH and sudo password from this file, or from standard input for -")
        parser.add_argument("--password-file", metavar="FILE", default="", help=password)
        disk = _("format this blank disk in place of a lost one; may be repeated")
        parser.add_argument("--disk", action="append", default=[], metavar="DISK", help=disk)


def _add_activity_command(commands: CommandGroup) -> None:
    text = _("show why it is slow: the busiest processes, disks, links and clients, and background work")
    parser = commands.add_command("activity", text, "cluster.activity.cli:show_activity")
    top = _("the number of entries of each kind (default: 10)")
    parser.add_argument("--top", type=non_negative_int, default=10, metavar="N", help=top)


def _add_disk_commands(commands: CommandGroup) -> None:
    disks = commands.subgroup("disk", _("list disks, prepare them for bricks, or wipe them"))
    listing = disks.add_command(
        "list", _("show which disks are blank and what the others hold"), "cluster.disks.cli:list_disks"
    )
    listing.add_argument("names", nargs="*", metavar="NAME", help=_("nodes of the profile (default: all)"))
    health_help = _("list the disks of all nodes with their SMART state and what uses them")
    disks.add_command("status", health_help, "cluster.disks.cli:show_status")
    disk_help = _("a whole disk: its device, serial number or link in /dev/disk/by-id")
    prepare_help = _("format blank disks with XFS and mount them, or finish doing so")
    prepare = disks.add_command("prepare", prepare_help, "cluster.disks.cli:prepare", runs_plan=True)
    _with_node_argument(prepare).add_argument("disks", nargs="+", metavar="DISK", help=disk_help)
    mount_help = _("where to mount a single disk (default: /bricks/sdb for /dev/sdb)")
    prepare.add_argument("--mount-point", default="", metavar="PATH", help=mount_help)
    layout = prepare.add_mutually_exclusive_group()
    layout.add_argument("--thin", action="store_true", help=_("use thin LVM, which snapshots need"))
    layout.add_argument(
        "--no-thin", action="store_true", help=_("use plain XFS even if the replaced disk had thin LVM")
    )
    prepare.add_argument("--replace", action="store_true", help=_("take over a failed disk's entry in /etc/fstab"))
    wipe_help = _("make an unused disk blank; everything on it is lost")
    wipe = disks.add_command("wipe", wipe_help, "cluster.disks.cli:wipe", runs_plan=True)
    _with_node_argument(wipe).add_argument("disk", metavar="DISK", help=disk_help)
    forget_help = _("stop reporting a disk that was removed on purpose as missing")
    forget = disks.add_command("forget", forget_help, "cluster.disks.cli:forget", runs_plan=True)
    _with_node_argument(forget).add_argument("serial", metavar="SERIAL", help=_("the disk's serial number"))


def _add_program_commands(commands: CommandGroup) -> None:
    programs = commands.subgroup("program", _("list, update or remove the application's programs on the nodes"))
    listing = programs.add_command(
        "list", _("show the installed programs and their versions"), "cluster.programs.cli:list_programs"
    )
    listing.add_argument("names", nargs="*", metavar="NAME", help=_("nodes of the profile (default: all)"))
    programs.add_command("upgrade", _("update all outdated programs"), "cluster.programs.cli:update", runs_plan=True)
    remove = programs.add_command(
        "uninstall", _("remove a program that the node no longer uses"), "cluster.programs.cli:remove", runs_plan=True
    )
    _with_node_argument(remove).add_argument("program", metavar="PROGRAM", help=_("the program's name in the list"))


def _add_address_commands(commands: CommandGroup) -> None:
    help_text = _("update the cluster after machines have been given new addresses")
    change = commands.add_command("change-address", help_text, "cluster.addresses.cli:change_address", runs_plan=True)
    help_text = _("a node and its new address; write NAME=OLD,NEW if the old one is not its host in the profile")
    change.add_argument("changes", nargs="+", metavar="NAME=NEW", help=help_text)
    rename = commands.add_command(
        "rename", _("give a node another name"), "cluster.addresses.cli:rename", runs_plan=True
    )
    _with_node_argument(rename).add_argument("new_name", metavar="NEW", help=_("the name for the node"))


def _add_reboot_commands(commands: CommandGroup) -> None:
    names = _("a node of the profile; several nodes are checked for a simultaneous reboot")
    check_help = _("check whether a node can be rebooted now; exit status 0: GO, 75: WAIT, 1: NO")
    parser = commands.add_command("may-reboot", check_help, "cluster.reboot.cli:may_reboot")
    parser.add_argument("names", nargs="+", metavar="NAME", help=names)
    exclusive = parser.add_mutually_exclusive_group()
    hold = _("on GO, reserve the reboot for 15 minutes; others get WAIT until the reboot has finished")
    exclusive.add_argument("--hold", action="store_true", help=hold)
    hold_for = _("like --hold, for this duration: 90s, 30m, 2h")
    exclusive.add_argument("--hold-for", type=duration_in_seconds, default=0.0, metavar="DURATION", help=hold_for)
    exclusive.add_argument("--release", action="store_true", help=_("release the reservation of these nodes"))
    prepare_help = _("fix what would prevent a node's services from starting after a reboot")
    parser = commands.add_command("prepare-reboot", prepare_help, "cluster.reboot.cli:prepare", runs_plan=True)
    parser.add_argument("names", nargs="+", metavar="NAME", help=names)


def _add_install_packages_command(commands: CommandGroup) -> None:
    help_text = _("install packages on the nodes that lack them")
    parser = commands.add_command(
        "install-packages", help_text, "cluster.packages.cli:install_packages", runs_plan=True
    )
    parser.add_argument("packages", nargs="+", metavar="PACKAGE", help=_("a package by its Debian name, such as lvm2"))
    node_help = _("install only on this node; may be repeated")
    parser.add_argument("--node", dest="nodes", action="append", default=[], metavar="NAME", help=node_help)


def _add_maintain_command(commands: CommandGroup) -> None:
    help_text = _("reboot, upgrade or run a command on nodes one at a time, when it is safe; without names, resume")
    parser = commands.add_command("maintain", help_text, "cluster.maintenance.cli:maintain", runs_plan=True)
    parser.add_argument("names", nargs="*", metavar="NAME", help=_("nodes of the profile, or “all”"))
    work_options = parser.add_argument_group(_("work to do on each node, in this order"))
    work_options.add_argument("--run", metavar="COMMAND", default="", help=_("run this shell command as root"))
    work_options.add_argument("--upgrade", action="store_true", help=_("upgrade the packages with apt-get"))
    work_options.add_argument(
        "--reboot", action="store_true", help=_("reboot and wait until the node has fully recovered")
    )
    parser.add_argument(
        "--pause", action="store_true", help=_("pause after each node until the maintenance is resumed")
    )
    parser.add_argument("--end", action="store_true", help=_("discard the rest of an unfinished maintenance"))


def _with_node_argument(parser: argparse.ArgumentParser) -> argparse.ArgumentParser:
    parser.add_argument("name", metavar="NAME", help=_("a node of the profile"))
    return parser


def _add_join_commands(commands: CommandGroup) -> None:
    preflight_help = _("check a machine before it joins; changes nothing")
    preflight = commands.add_command("preflight", preflight_help, "cluster.membership.cli.join:run_preflight")
    preflight.add_argument("host", metavar="HOST", help=_("the machine's address, or a node of the profile"))
    preflight.add_argument("--name", default="", help=_("the name for the node (default: its host name)"))
    _add_machine_options(preflight)
    add_help = _("add a machine to the profile or, with --install, to the whole cluster")
    add = commands.add_command("add", add_help, "cluster.membership.cli.join:add", runs_plan=True)
    add.add_argument("name", metavar="NAME", help=_("the name for the node"))
    add.add_argument("host", metavar="HOST", help=_("the machine's address"))
    _add_installation_options(add)
    add.add_argument("--unchecked", action="store_true", help=_("add the machine even if it cannot be checked"))
    _add_machine_options(add)
    join_help = _("join a node of the profile to the cluster, or complete its join")
    _add_heartbeat_login_options(
        _with_node_argument(commands.add_command("join", join_help, "cluster.membership.cli.join:join", runs_plan=True))
    )
    _with_node_argument(
        commands.add_command(
            "undo-join",
            _("undo the join of a node that has no bricks and is not an etcd member"),
            "cluster.membership.cli.join:undo_join",
            runs_plan=True,
        )
    )
    heartbeat = commands.subgroup("heartbeat", _("manage the service that registers a node in etcd or Consul"))
    status_help = _("show the heartbeat status of each node")
    status = heartbeat.add_command("status", status_help, "cluster.membership.cli.join:heartbeat_status")
    status.add_argument("name", metavar="NAME", nargs="?", default="", help=_("show only this node"))
    install = heartbeat.add_command(
        "install", _("install or update the heartbeat"), "cluster.membership.cli.join:install_heartbeat", runs_plan=True
    )
    _add_heartbeat_login_options(_with_node_argument(install))
    _with_node_argument(
        heartbeat.add_command(
            "remove",
            _("stop the heartbeat and delete its files"),
            "cluster.membership.cli.join:remove_heartbeat",
            runs_plan=True,
        )
    )


def _add_installation_options(parser: argparse.ArgumentParser) -> None:
    install = _("give the freshly installed machine what the other nodes have: packages, services and shares")
    parser.add_argument("--install", action="store_true", help=install)
    disks = parser.add_mutually_exclusive_group()
    disk = _("format only this blank disk; may be repeated (default: all blank disks)")
    disks.add_argument("--disk", dest="disks", action="append", default=[], metavar="DISK", help=disk)
    disks.add_argument("--no-disks", action="store_true", help=_("format no disk"))
    password = _("read the SSH and sudo password from this file, or from standard input for -")
    parser.add_argument("--password-file", metavar="FILE", default="", help=password)


def _add_machine_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--user", default="", help=_("the SSH user (default: from the profile)"))
    port = _("the SSH port (default: from the profile)")
    parser.add_argument("--port", type=int, default=0, metavar="N", help=port)
    parser.add_argument("--jump", default="", metavar="USER@HOST:PORT", help=_("connect through this jump host"))
    parser.add_argument("--rack", default="", help=_("the machine's rack"))
    text = _("accept an unknown host key if it has this fingerprint; may be repeated for jump hosts")
    parser.add_argument(
        "--fingerprint", dest="fingerprints", action="append", default=[], metavar="SHA256:…", help=text
    )
    roles = [role.value for role in NodeRole]
    parser.add_argument(
        "--role",
        choices=roles,
        default=NodeRole.WORKER.value,
        help=_("worker: storage and containers; manager: also an etcd member or Consul server; edge: containers only"),
    )


def _add_heartbeat_login_options(parser: argparse.ArgumentParser) -> None:
    text = _("with Consul: give the heartbeat the ACL token in this file instead of creating one")
    parser.add_argument("--token-file", default="", metavar="FILE", help=text)
    group = parser.add_argument_group(_("etcd login for the heartbeat (default: as detected on the node)"))
    group.add_argument(
        "--etcd-user", default=None, metavar="USER", help=_("log in as this user; prompts for the password")
    )
    group.add_argument(
        "--own-user", action="store_true", help=_("create a dedicated etcd user; requires etcd's root role")
    )
    group.add_argument(
        "--password-file", default="", metavar="FILE", help=_("read the password from the first line of this file")
    )
    group.add_argument("--ca", default=None, metavar="PATH", help=_("etcd's CA certificate, a file on the node"))
    group.add_argument("--cert", default=None, metavar="PATH", help=_("the client certificate, a file on the node"))
    group.add_argument("--key", default=None, metavar="PATH", help=_("its private key, a file on the node"))
    text = _("issue a client certificate with this CA, a file on this workstation")
    group.add_argument("--ca-cert", default="", metavar="FILE", help=text)
    group.add_argument(
        "--ca-key", default="", metavar="FILE", help=_("the CA key, which is only used locally and never copied")
    )


def _add_logs_command(commands: CommandGroup) -> None:
    logs = commands.add_command(
        "logs", _("show the nodes' journal and GlusterFS logs, merged by time"), "subsystems.logs.cli.node_logs:logs"
    )
    logs.add_argument("names", nargs="+", metavar="NAME", help=_("nodes of the profile, or “all”"))
    source = _("journal, gluster, syslog, or part of a file name (bricks/, glusterd.log); may be repeated")
    logs.add_argument("--source", action="append", default=[], metavar="SOURCE", help=source)
    logs.add_argument("--unit", default="", metavar="UNIT", help=_("show only this systemd unit"))
    time_help = _("start time: 15m, 2h, 3d, today, 14:30, “2026-11-23 14:30” or a Unix time")
    logs.add_argument("--since", default="", metavar="TIME", help=time_help)
    logs.add_argument("--until", default="", metavar="TIME", help=_("end time, in the same formats"))
    logs.add_argument(
        "-n",
        "--number",
        type=non_negative_int,
        default=100,
        metavar="N",
        help=_("show the newest N entries (default: 100)"),
    )
    logs.add_argument("--severity", choices=SEVERITIES, default="debug", help=_("minimum severity"))
    logs.add_argument(
        "--grep", default="", metavar="REGEX", help=_("show only entries that match this regular expression")
    )
    logs.add_argument("--follow", action="store_true", help=_("keep printing new entries"))
    logs.add_argument("--corrected", action="store_true", help=_("correct for the nodes' clock offsets when sorting"))


def _add_role_commands(commands: CommandGroup) -> None:
    promote_help = _("promote a worker to a manager, which is an etcd member")
    promote = _with_node_argument(
        commands.add_command("promote", promote_help, "cluster.membership.cli.leave:promote", runs_plan=True)
    )
    promote.add_argument(
        "--address", default="", help=_("the address on which its etcd should listen, if that is ambiguous")
    )
    certificates = promote.add_argument_group(_("certificates (default: those on the node)"))
    certificates.add_argument("--cert", metavar="FILE", default="", help=_("upload this certificate"))
    certificates.add_argument("--key", metavar="FILE", default="", help=_("its private key"))
    certificates.add_argument(
        "--peer-cert", metavar="FILE", default="", help=_("upload this separate certificate for peer traffic")
    )
    certificates.add_argument("--peer-key", metavar="FILE", default="", help=_("its private key"))
    certificates.add_argument("--ca-cert", metavar="FILE", default="", help=_("issue a certificate with this CA"))
    key = _("the CA key, which is only used locally and never copied")
    certificates.add_argument("--ca-key", metavar="FILE", default="", help=key)
    demote_help = _("demote a manager to a worker, undo a promotion, or clean up etcd leftovers")
    _with_node_argument(
        commands.add_command("demote", demote_help, "cluster.membership.cli.leave:demote", runs_plan=True)
    )


def _add_leave_commands(commands: CommandGroup) -> None:
    drain = _with_node_argument(
        commands.add_command(
            "drain",
            _("move swarm tasks and etcd leadership off a node, and place nothing new on it"),
            "cluster.membership.cli.leave:drain",
            runs_plan=True,
        )
    )
    drain.add_argument("--reason", metavar="TEXT", default="", help=_("the reason, shown to other administrators"))
    _with_node_argument(
        commands.add_command(
            "undrain",
            _("allow new placements on a drained node"),
            "cluster.membership.cli.leave:undrain",
            runs_plan=True,
        )
    )
    remove_help = _("move a node's bricks, remove it from etcd, Consul, the pool and the profile, and delete its keys")
    remove = _with_node_argument(
        commands.add_command("remove", remove_help, "cluster.membership.cli.leave:remove", runs_plan=True)
    )
    destination_help = _("the destination of a brick, given once per brick in order (default: selected automatically)")
    remove.add_argument("--to", metavar="NODE:/PATH", action="append", default=[], help=destination_help)
    snapshots_help = _("delete the snapshots of the GlusterFS volumes that have a brick on the node")
    remove.add_argument("--delete-snapshots", action="store_true", help=snapshots_help)
