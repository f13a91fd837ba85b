"""The files with which smbd refers clients to a volume that this node does not hold.

Only smbd reads them, through SMB_CONF_PATH. To `testparm` and every other tool, all nodes have the same shares.
"""

from __future__ import annotations

import os
import re
from contextlib import suppress
from pathlib import Path

from nascluster_node.failover import volume_names
from nascluster_node.files import replace_file

from nascluster_volume.volume import Volume

DIRECTORY = Path("/run/nascluster-referrals")
_SAMBA_CONFIGURATION = "/etc/samba/smb.conf"
_SECTION = re.compile(r"^\[(.*)\]\n((?:\t.*\n)*)", re.MULTILINE)
_PARAMETER = re.compile(r"^\t(.*?) = (.*)", re.MULTILINE)
_UNUSABLE_NAME = re.compile(r"[\[\],%\\\ufffd]")  # It would end the section or the referral, or be substituted.
# The registry's parameters override these. They keep a share hidden for the moment that its referral outlasts it.
_LISTING_PARAMETERS = ("browseable", "access based share enum", "valid users", "invalid users")


def prepare_samba() -> None:
    """Make the smbd that is about to start read the referrals. If this fails, it starts without them."""
    write_main_file()
    replace_file(DIRECTORY / "smbd.env", f"SMB_CONF_PATH={DIRECTORY / 'smb.conf'}\n", sync=False)


def write_main_file() -> None:
    DIRECTORY.mkdir(mode=0o755, exist_ok=True)
    paths = (_SAMBA_CONFIGURATION, *map(referral_file, volume_names()))
    write_if_changed(DIRECTORY / "smb.conf", "".join(f"[global]\ninclude = {path}\n" for path in paths))


def referral_file(volume: str) -> Path:
    return DIRECTORY / f"{volume}.referrals"


def write_if_changed(path: Path, text: str) -> bool:
    with suppress(FileNotFoundError):
        if path.read_text("utf-8", "replace") == text:
            return False
    replace_file(path, text, sync=False)
    return True


def empty_file(path: Path) -> bool:
    """Return whether it had any content. This works on a full disk, and smbd would not notice a deletion."""
    with suppress(FileNotFoundError):
        if path.stat().st_size:
            os.truncate(path, 0)
            return True
    return False


def referral_sections(registry: str, volume: Volume) -> dict[str, str]:
    """Return a section for each of the volume's shares, given the output of `net conf list`.

    A section has no `msdfs root`. Clients do not need it, and Samba would list hidden shares among the DFS roots.
    """
    sections = {name: dict(_PARAMETER.findall(body)) for name, body in _SECTION.findall(registry)}
    registered_name = sections.pop("global", {}).get(f"nascluster:dnsname:{volume.name.lower()}")
    server = registered_name or volume.address  # Kerberos needs the name.
    referrals = {}
    for name, parameters in sections.items():
        if f"{parameters.get('path')}/".startswith(f"{volume.mount_point}/") and not _UNUSABLE_NAME.search(name):
            lines = [f"[{name}]", f"msdfs proxy = \\{server}\\{name}"]
            lines += (f"{key} = {parameters[key]}" for key in _LISTING_PARAMETERS if key in parameters)
            referrals[name] = "".join(f"{line}\n" for line in lines)
    return referrals
