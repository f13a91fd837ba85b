"""The parser of the `ceph` commands."""

import argparse

from nasclustergui.console.commands import CommandGroup, add_common_options
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.ceph.cli.change_parser import add_change_commands
from nasclustergui.subsystems.ceph.features import feature_functions


def add(parser: argparse.ArgumentParser) -> None:
    subparsers = parser.add_subparsers(dest="kind", required=True, metavar="COMMAND")
    commands = CommandGroup(subparsers, "nasclustergui.subsystems.ceph", add_common_options)
    _add_reading_commands(commands)
    add_change_commands(commands)
    for add_commands in feature_functions("cli", "add_commands"):
        add_commands(commands)


def _add_reading_commands(commands: CommandGroup) -> None:
    add_nested = commands.add_nested_command
    commands.add_command("status", _("show health, quorum, placement groups and pools"), "cli.show:show_status")
    commands.add_command("health", _("explain each failing health check"), "cli.show:show_health")
    commands.add_list_command(
        "daemon", _("list monitors, managers, metadata servers and gateways"), "cli.show:list_daemons"
    )
    commands.add_command("filesystems", _("list the CephFS file systems"), "cli.show:list_file_systems")
    add_nested(
        "osd",
        "list",
        _("list the OSDs by rack and host"),
        "cli.show:list_osds",
        group_help=_("manage OSDs"),
    )
    add_nested("pool", "list", _("list the pools"), "cli.show:list_pools", group_help=_("manage pools"))
    text = _("explain a pool's CRUSH rule and failure domain")
    add_nested("pool", "show", text, "cli.show:show_pool", {"pool": _("the pool's name")})
    images = add_nested(
        "image", "list", _("list the images"), "cli.show:list_images", group_help=_("manage RBD images")
    )
    images.add_argument("--pool", metavar="POOL", help=_("list only this pool"))
    images.add_argument("--trash", action="store_true", help=_("list the images in the trash"))
    text = _("measure the space that an image and its snapshots occupy")
    add_nested("image", "usage", text, "cli.show:show_image_usage", {"image": _("the image, as POOL/IMAGE")})
