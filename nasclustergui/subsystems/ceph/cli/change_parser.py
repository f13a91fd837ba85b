"""The arguments of the `ceph` commands that make changes."""

from functools import partial

from nasclustergui.console.commands import (
    CommandGroup,
    decimal_number,
    duration_in_seconds,
    non_negative_int,
    whole_number,
)
from nasclustergui.core.i18n import _


def add_change_commands(group: CommandGroup) -> None:
    _add_pool_commands(group)
    _add_image_commands(group)
    _add_snapshot_commands(group)
    _add_osd_commands(group)
    _add_flag_commands(group)
    _add_access_commands(group)
    group.add_command(
        "enable-metrics",
        _("let the manager serve metrics for Prometheus"),
        "metrics.cli:enable_metrics",
        runs_plan=True,
    )


def _add_pool_commands(group: CommandGroup) -> None:
    add = partial(group.add_nested_command, "pool", positionals={"pool": _("the pool's name")}, runs_plan=True)
    create = add("create", _("create a pool"), "cli.changes:create_pool")
    redundancy = create.add_mutually_exclusive_group()
    redundancy.add_argument(
        "--size", type=whole_number, default=3, metavar="N", help=_("the number of replicas (default: 3)")
    )
    redundancy.add_argument(
        "--erasure",
        metavar="K+M",
        help=_("use erasure coding with K data chunks and M coding chunks"),
    )
    create.add_argument(
        "--failure-domain",
        choices=("host", "rack", "osd"),
        help=_("with --erasure, the failure domain; each holds at most one chunk of an object (default: host)"),
    )
    create.add_argument(
        "--pg-num",
        type=whole_number,
        metavar="N",
        help=_("a fixed number of placement groups instead of the autoscaler"),
    )
    create.add_argument(
        "--application", default="rbd", metavar="NAME", help=_("rbd (the default), cephfs, rgw or a name of your own")
    )
    change = add("set", _("change a pool's size or quota"), "cli.changes:change_pool")
    change.add_argument("--size", type=whole_number, metavar="N", help=_("the number of replicas"))
    change.add_argument("--min-size", type=whole_number, metavar="N", help=_("the number of copies that I/O requires"))
    change.add_argument("--max-bytes", metavar="SIZE", help=_("the quota, such as 500G; 0 removes it"))
    change.add_argument("--max-objects", type=non_negative_int, metavar="N", help=_("the object quota; 0 removes it"))
    add("delete", _("delete a pool and all its data"), "cli.changes:delete_pool")


def _add_image_commands(group: CommandGroup) -> None:
    image = {"image": _("the image, as POOL/IMAGE")}
    with_size = {**image, "size": _("the size, such as 500G")}
    with_node = {**image, "node": _("the node's name in the profile")}
    trashed = {"image": _("the image in the trash, as POOL/IMAGE or POOL/ID")}
    add = partial(group.add_nested_command, "image", runs_plan=True)
    create = add("create", _("create an RBD image"), "cli.changes:create_image", with_size)
    create.add_argument(
        "--data-pool", default="", metavar="POOL", help=_("store its data in this pool, which may be erasure-coded")
    )
    resize = add("resize", _("change an image's size"), "cli.changes:resize_image", with_size)
    resize.add_argument("--allow-shrink", action="store_true", help=_("allow a smaller size, which loses data"))
    add("flatten", _("make a clone independent of its parent"), "cli.changes:flatten_image", image)
    mapping = add("map", _("map an image to a block device on a node"), "cli.changes:map_image", with_node)
    mapping.add_argument("--at-boot", action="store_true", help=_("also map it at boot"))
    mapping.add_argument("--shared", action="store_true", help=_("map it even if another machine uses it"))
    add("unmap", _("unmap an image, and no longer map it at boot"), "cli.changes:unmap_image", with_node)
    delete = add("delete", _("move an image to the trash"), "cli.changes:delete_image", image)
    delete.add_argument(
        "--permanently", action="store_true", help=_("delete it and its snapshots without using the trash")
    )
    add = partial(
        group.add_nested_command, "trash", runs_plan=True, group_help=_("restore or delete images in the trash")
    )
    restore = add("restore", _("restore an image from the trash"), "cli.changes:restore_image", trashed)
    restore.add_argument("--name", default="", help=_("restore it under this name"))
    add("delete", _("delete an image in the trash permanently"), "cli.changes:delete_trashed_image", trashed)


def _add_snapshot_commands(group: CommandGroup) -> None:
    snapshot = {"snapshot": _("the snapshot, as POOL/IMAGE@SNAPSHOT")}
    add = partial(
        group.add_nested_command, "snapshot", runs_plan=True, group_help=_("manage the snapshots of RBD images")
    )
    add("create", _("create a snapshot"), "cli.changes:create_snapshot", snapshot)
    add(
        "clone",
        _("create an image from a snapshot"),
        "cli.changes:clone_snapshot",
        {**snapshot, "image": _("the image, as POOL/IMAGE")},
    )
    add("rollback", _("roll an image back to a snapshot"), "cli.changes:roll_back", snapshot)
    add("delete", _("delete a snapshot"), "cli.changes:delete_snapshot", snapshot)


def _add_osd_commands(group: CommandGroup) -> None:
    osd = {"osd": _("the OSD, such as 3 or osd.3")}
    add = partial(group.add_nested_command, "osd", runs_plan=True)
    create = add("add", _("create OSDs on blank disks"), "cli.changes:add_osds")
    create.add_argument("disks", nargs="+", metavar="NODE:DISK", help=_("for example node1:/dev/sdb"))
    add("out", _("mark an OSD out, which moves its data to others"), "cli.changes:mark_out", osd)
    add("in", _("mark an OSD in"), "cli.changes:mark_in", osd)
    reweight = add("reweight", _("set an OSD's override weight"), "cli.changes:reweight", osd)
    reweight.add_argument("weight", type=decimal_number, metavar="WEIGHT", help=_("from 0.01 to 1"))
    restart = add("restart", _("restart or start an OSD"), "cli.changes:restart_osd", osd)
    restart.add_argument("--force", action="store_true", help=_("restart it even if I/O stops"))
    scrub = add("scrub", _("request a scrub of an OSD"), "cli.changes:scrub", osd)
    scrub.add_argument("--deep", action="store_true", help=_("also read and compare all data"))
    add("remove", _("move an OSD's data to others, then remove it"), "cli.changes:remove_osd", osd)


def _add_flag_commands(group: CommandGroup) -> None:
    for name, text in (("set", _("set cluster flags")), ("unset", _("unset cluster flags"))):
        parser = group.add_nested_command("osd", name, text, "cli.changes:change_flags", runs_plan=True)
        parser.add_argument("flags", nargs="+", metavar="FLAG", help=_("for example noout"))
    check = {"code": _("the health check, such as OSD_DOWN")}
    mute = group.add_command("mute", _("mute a health check"), "cli.changes:mute_check", check, runs_plan=True)
    mute.add_argument(
        "--for",
        dest="duration",
        type=duration_in_seconds,
        metavar="DURATION",
        help=_("end the mute after this time, such as 4h"),
    )
    group.add_command("unmute", _("unmute a health check"), "cli.changes:unmute_check", check, runs_plan=True)


def _add_access_commands(group: CommandGroup) -> None:
    add = partial(group.add_nested_command, "access", group_help=_("manage who may connect to Ceph's ports"))
    add("list", _("list the addresses that may connect"), "safeguards.cli:list_sources")
    for name, text in (("allow", _("let clients connect")), ("deny", _("remove clients from the list"))):
        parser = add(name, text, f"safeguards.cli:{name}", runs_plan=True)
        parser.add_argument("clients", nargs="+", metavar="CLIENT", help=_("an IP address or network"))
