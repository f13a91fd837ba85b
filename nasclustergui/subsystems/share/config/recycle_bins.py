"""Samba's parameters for recycle bins, and its command at connection. docs/design/recycle-bins.md explains them."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import replace

from nasclustergui.core.resources import resource_text
from nasclustergui.subsystems.share.model.share_spec import ShareSpec
from nasclustergui.subsystems.share.model.shares import BIN_PREPARER, USER_LIMIT_PROGRAM, SmbShare, parse_smb_bool
from nasclustergui.subsystems.share.model.state import ShareState

REPOSITORY = "recycle:repository"
STANDARD_REPOSITORY = ".recycle-%U"
KEEP_TREE = "recycle:keeptree"
EXCLUDE = "recycle:exclude"
NO_VERSIONS = "recycle:noversions"
ROOT_PREEXEC = "root preexec"

_TEMPORARY_NAMES = re.sub(r"(?m)^# .*", "", resource_text("share", "temporary_names.txt")).split()
BIN_FILTERS = {
    EXCLUDE: " ".join(name for name in _TEMPORARY_NAMES if not name.endswith("/")),
    "recycle:exclude_dir": " ".join(name[:-1] for name in _TEMPORARY_NAMES if name.endswith("/")),
}
# The values of earlier releases, which lost documents such as "Chapter 1.part", and the first of two long names
FORMER_FILTERS = {
    EXCLUDE: (
        "*.tmp ~$* ._~$* ~WRL???? ~WRD???? .~WRL???? .~WRD???? *.laccdb .~lock.*# *.dwl *.dwl2 *.idlk "
        ".DS_Store ._.DS_Store *.sb-????????-?????? Thumbs.db ehthumbs.db desktop.ini "
        "*~ .*.swp .*.swo .*.swx .#* #*# .*.kate-swp .goutputstream-* *___jb_tmp___ *___jb_old___ "
        "*.crdownload *.crswap *.opdownload *.part *.partial"
    ),
    NO_VERSIONS: "?" * 241 + "*",
}
_FORMER_PREPARER = f"/usr/bin/python3 -ISB {BIN_PREPARER}"
_CREATE_USER_DIRECTORY = 'cd "$1" && test ! -e "./$2" && install -d -m 700 -o "$2" "./$2"'


def has_own_bins(share: SmbShare) -> bool:
    """Return whether the share has recycle bins with the application's names."""
    return "recycle" in share.vfs_modules and share.parameter_value(REPOSITORY) == STANDARD_REPOSITORY


def has_flat_bins(share: SmbShare) -> bool:
    return has_own_bins(share) and not parse_smb_bool(share.parameter_value(KEEP_TREE, "no"))


def bin_parameters(share: SmbShare, spec: ShareSpec) -> dict[str, str]:
    """Return every parameter that the recycle bin decides, with "" for those that are not set."""
    is_foreign = "recycle" in share.vfs_modules and not has_own_bins(share)
    parameters = {
        REPOSITORY: STANDARD_REPOSITORY,
        KEEP_TREE: "no" if spec.flat_recycle_bin and not is_foreign else "yes",
        "recycle:versions": "yes",
        **BIN_FILTERS,
    }
    if not spec.recycle_bin:
        parameters = dict.fromkeys(parameters, "")
    if has_own_connect_command(share):
        parameters[ROOT_PREEXEC] = connect_command(share, sets_limit=bool(spec.user_limit))
    return parameters


def with_global_command(share: SmbShare, settings: Mapping[str, str]) -> SmbShare:
    """Let the share inherit the `root preexec` of [global], which one of its own would replace."""
    command = {name: value for name, value in settings.items() if name == ROOT_PREEXEC}
    return replace(share, inherited_parameters={**command, **share.inherited_parameters})


def has_own_connect_command(share: SmbShare) -> bool:
    """Return False for a share with a `root preexec` of the administrator's, or without a mount."""
    own_commands = ("", connect_command(share), connect_command(share, sets_limit=True))
    return without_bin_preparer(share.parameter_value(ROOT_PREEXEC)) in own_commands and not share.uses_libgfapi


def without_bin_preparer(command: str) -> str:
    """Remove the program with which earlier releases created a user's bin at connection."""
    if re.fullmatch(rf"{re.escape(_FORMER_PREPARER)} '.*' '%U' '%u'", command):
        return ""
    before, call, after = command.partition(f'; exec {_FORMER_PREPARER} "$1/$2" "$3" "$2"')
    return before + after.removesuffix(" '%U'") if call else command


def connect_command(share: SmbShare, *, sets_limit: bool = False) -> str:
    """Return the command that creates the user's private directory, or "" if the share has none.

    Samba escapes shell operators outside quotes, and removes quotes from the names that it substitutes.
    """
    if not share.has_user_directories:
        return ""
    script = _CREATE_USER_DIRECTORY
    if sets_limit:  # Should that program fail, the user still gets a directory. Its timer sets the limit later.
        script = f'{" ".join(USER_LIMIT_PROGRAM)} connect -- "$1" "$2"; {script}'
    return f"/bin/sh -c '{script}' sh '{share.path}' '%u'"


def nodes_without_bin_guard(state: ShareState, shares: Iterable[SmbShare]) -> list[str]:
    readable = (node for node in state.clustered_nodes if not (node.error or node.config_error))
    unguarded = [node.name for node in readable if node.lacks_bin_guard]
    return unguarded if unguarded and any(map(has_own_bins, shares)) else []
