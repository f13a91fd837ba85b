"""Translate /etc/exports, as exports(5) describes it."""

import re
from collections.abc import Iterable
from dataclasses import replace

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.share.adoption.client_rules import (
    ClientRule,
    adoption_error,
    cannot_keep,
    merge_rules,
    volume_location,
)
from nasclustergui.subsystems.share.adoption.model import AdoptedExports
from nasclustergui.subsystems.share.model.nfs import ALL_CLIENTS, NfsExport, Squash
from nasclustergui.subsystems.share.model.nodes import ShareNode

_WITHOUT_EFFECT = re.compile(r"|a?sync|(no_)?(wdelay|subtree_check|acl)|hide|mp|mountpoint|sec=sys|fsid=(?!0+$|root).+")


def translate_kernel_exports(text: str, node: ShareNode) -> AdoptedExports:
    """Raises InvalidInput if the access to an export cannot be kept."""
    exports = []
    for path, clients in _parse(text).items():
        try:
            export = NfsExport(path.strip("/"), *volume_location(node, path), versions=(3, 4))
            # Single hosts come before networks, and networks before all clients.
            clients.sort(key=lambda client: (client[0] == ALL_CLIENTS, "/" in client[0]))
            exports.append(merge_rules(_rule(export, name, options.split(",")) for name, options in clients))
        except InvalidInput as error:
            raise adoption_error(path, error) from error
    differences = (
        _("File handles change, so clients must mount again."),
        _("NFS 3 has no locks, quota queries or UDP."),
        _("Clients cannot see or change ACLs."),
        _("Settings in /etc/nfs.conf, such as manage-gids, no longer apply."),
    )
    return AdoptedExports(tuple(exports), differences if exports else ())


def _parse(text: str) -> dict[str, list[tuple[str, str]]]:
    """Return the clients of each path, with their options."""
    paths: dict[str, list[tuple[str, str]]] = {}
    for line in filter(str.strip, re.sub(r"#.*", "", text).replace("\\\n", " ").splitlines()):
        path, *words = re.findall(r'"[^"]*"|\S+', line)
        clients = []
        defaults = ""
        for word in words:
            name, _parenthesis, options = word.removesuffix(")").partition("(")
            if word.startswith("-"):
                defaults += f",{word[1:]}"
            else:
                clients.append((name or ALL_CLIENTS, f"{defaults},{options}"))
        paths.setdefault(path.strip('"').rstrip("/") or "/", []).extend(clients or [(ALL_CLIENTS, defaults)])
    return paths


def _rule(export: NfsExport, clients: str, options: Iterable[str]) -> ClientRule:
    is_writable = False
    squashes = {"root_squash": True, "all_squash": False}
    for option in options:
        match option.split("="):
            case ["rw" | "ro"]:
                is_writable = option == "rw"
            case ["secure" | "insecure"]:
                export = replace(export, allows_any_port=option == "insecure")
            case ["root_squash" | "no_root_squash" | "all_squash" | "no_all_squash"]:
                squashes[option.removeprefix("no_")] = not option.startswith("no_")
            case ["anonuid", number] if number.isdecimal():
                export = replace(export, anonymous_uid=int(number))
            case ["anongid", number] if number.isdecimal():
                export = replace(export, anonymous_gid=int(number))
            case _ if not _WITHOUT_EFFECT.fullmatch(option):
                raise cannot_keep(option)
    squash = Squash.ROOT if squashes["root_squash"] else Squash.NONE
    export = replace(export, squash=Squash.ALL if squashes["all_squash"] else squash)
    return ClientRule(clients, "rw" if is_writable else "ro", export)
