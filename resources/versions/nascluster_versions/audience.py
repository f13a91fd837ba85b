"""Whom a folder's shares admit. That is noted on the folder, so every snapshot knows whom it was meant for."""

from __future__ import annotations

import grp
import json
import os
import pwd
import re
import sys
from collections.abc import Iterable, Mapping
from contextlib import suppress
from typing import Any

from nascluster_node.commands import run_command
from nascluster_node.posix_rights import Reader, read_attribute

_ATTRIBUTE = "trusted.nascluster.audience"
_EVERYONE = "everyone"
_UNKNOWN = "unknown"
_PARAMETER = re.compile(r"^\t(.+?) = (.*)$", re.MULTILINE)
_LIST_ITEM = re.compile(r'(?:"[^"]*"|[^\s,;"])+')
_REGISTRY_SECONDS = 45


def read_audience(folder: str) -> list[dict[str, list[str]]] | None:
    """Return the valid and the invalid users of each share, or None if they were not noted."""
    value = read_attribute(folder, _ATTRIBUTE)
    return None if value is None else json.loads(value)


def was_admitted(audience: Iterable[Mapping[str, list[str]]] | None, reader: Reader) -> bool | None:
    """Return None if that is not known. The reader's groups are those of today."""
    if audience is None:
        return None
    trustees = {_EVERYONE, f"user:{reader.uid}", *(f"group:{gid}" for gid in reader.groups)}
    valid = {trustee for share in audience if trustees.isdisjoint(share["invalid"]) for trustee in share["valid"]}
    if valid & trustees:
        return True
    return None if _UNKNOWN in valid else False


def parse_audiences(configuration: str, mount_point: str) -> dict[str, list[Any]]:
    """Return the audience of each folder that has previous versions, given the output of `testparm`."""
    sections = [dict(_PARAMETER.findall(text)) for text in re.split(r"^\[.*\]$", configuration, flags=re.MULTILINE)]
    defaults = sections[1] if len(sections) > 1 else {}
    audiences: dict[str, list[Any]] = {}
    for own in sections[2:]:
        share = {**defaults, **own}
        if share.get("shadow:snapdir", "").startswith(f"{mount_point}/") and "path" in share:
            audiences.setdefault(os.path.normpath(share["path"]), []).append(_user_lists(share))
    return audiences


def _user_lists(share: Mapping[str, str]) -> dict[str, list[str]]:
    valid = _trustees(share.get("force user") or share.get("valid users", ""))
    invalid = _trustees(share.get("invalid users", ""))
    if not valid and share.get("guest ok") != "Yes":
        invalid += _trustees(share.get("guest account", "nobody"))
    return {"valid": valid or [_EVERYONE], "invalid": invalid}


def _trustees(user_list: str) -> list[str]:
    """Return IDs, since a name may pass to somebody else."""
    return sorted({_trustee(item.replace('"', "")) for item in _LIST_ITEM.findall(user_list)})


def _trustee(entry: str) -> str:
    name = entry.lstrip("@+&")
    for spelling in (name, name.lower()):
        if name == entry:
            with suppress(KeyError):
                return f"user:{pwd.getpwnam(spelling).pw_uid}"
        with suppress(KeyError):
            return f"group:{grp.getgrnam(spelling).gr_gid}"
    return _UNKNOWN


def note_audiences(mount_point: str, former_folders: Iterable[str]) -> set[str]:
    """Bring the notes up to date, and return the folders that have one. Raises OSError without the configuration."""
    run_command("net", "conf", "listshares", timeout=_REGISTRY_SECONDS)  # testparm would just leave the shares out.
    audiences = parse_audiences(run_command("testparm", "-s", timeout=_REGISTRY_SECONDS).text, mount_point)
    for folder in {*former_folders, *audiences}:
        try:
            _note(f"{folder}/.", audiences.get(folder))
        except (FileNotFoundError, PermissionError):
            continue  # This node does not have the volume mounted.
        except OSError as error:
            sys.stderr.write(f"{error}\n")
    return set(audiences)


def _note(folder: str, audience: list[Any] | None) -> None:
    if read_audience(folder) == audience:
        return
    if audience is None:
        os.removexattr(folder, _ATTRIBUTE)
        return
    try:
        os.setxattr(folder, _ATTRIBUTE, json.dumps(audience, separators=(",", ":")).encode())
    except OSError:
        with suppress(OSError):
            os.removexattr(folder, _ATTRIBUTE)  # An outdated note would be worse than none.
        raise
