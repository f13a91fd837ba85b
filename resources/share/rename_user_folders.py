"""Rename the home folders and recycle bins of former users. Safe to repeat. No symbolic link is followed.

Arguments: "rename" or "verify"; JSON with a list of [mount point, directory, what precedes the user's name in the
folder's]; JSON with the new name for each user. If that contains "{uid}", only folders whose owner has no account are
renamed, and it stands for the owner's ID.
"""

from __future__ import annotations

import json
import os
import pwd
import stat
import sys
from collections.abc import Iterator


def has_account(uid: int) -> bool:
    try:
        pwd.getpwuid(uid)
    except KeyError:
        return False
    return True


def find_renames(directory: str, prefix: str, new_names: dict[str, str]) -> Iterator[tuple[str, str]]:
    for name, new_name in new_names.items():
        folder = os.path.join(directory, prefix + name)
        try:
            status = os.lstat(folder)
        except FileNotFoundError:
            continue
        if "{uid}" not in new_name or (stat.S_ISDIR(status.st_mode) and not has_account(status.st_uid)):
            yield folder, os.path.join(directory, prefix + new_name.format(uid=status.st_uid))


def main(action: str, places: str, new_names: str) -> None:
    for mount, directory, prefix in json.loads(places):
        if not os.path.ismount(mount):
            sys.exit(f"{mount} is not mounted.")
        for folder, target in find_renames(directory, prefix, json.loads(new_names)):
            if action == "verify":
                sys.exit(f"{folder} still exists.")
            if os.path.lexists(target):
                sys.exit(f"{target} already exists. Rename it first.")
            os.rename(folder, target)
            descriptor = os.open(directory, os.O_RDONLY | os.O_DIRECTORY)
            os.fsync(descriptor)
            os.close(descriptor)


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except OSError as failure:
        sys.exit(str(failure))
