"""The commands that inspect Samba's files."""

from typing import Literal

from nasclustergui.core.command import Command
from nasclustergui.core.node_library import bundled_script


def smb_conf_command(part: Literal["files", "digest"]) -> Command:
    argv = ("python3", "-ISc", bundled_script("share", "adoption", "smb_conf.py"), part)
    return Command(argv, include_in_recording=False, read_only=True)
