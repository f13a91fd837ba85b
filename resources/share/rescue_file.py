"""Provide a bin, and move a file into it. Written by NAS Cluster GUI.

The guard runs this, with a pickled `UserBin` and a `DeletedFile` or None as input. It prints 0 or an error number.
"""

from __future__ import annotations

import errno
import pickle
import sys
import syslog
from pathlib import Path

sys.path.insert(0, str(Path(__file__).parent))

from nascluster_bins.rescue import move_to_bin, prepare_folder


def main() -> int:
    user_bin, deleted = pickle.load(sys.stdin.buffer)
    try:
        if deleted is None:
            prepare_folder(user_bin)
        else:
            move_to_bin(user_bin, deleted)
    except OSError as error:
        subject = f"Cannot move {deleted.name!a} to" if deleted else "Cannot create"
        syslog.openlog("nascluster-recycle")
        syslog.syslog(syslog.LOG_WARNING, f"{subject} {user_bin.name!a} in {user_bin.share!a}: {error!a}")
        return error.errno or errno.EIO
    return 0


if __name__ == "__main__":
    sys.stdout.write(f"{main()}\n")
