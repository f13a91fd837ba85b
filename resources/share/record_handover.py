"""Note in a share that a user's files go to another user. Arguments: the share's directory, and the two users."""

import grp
import pwd
import sys

from nascluster_node.access_history import Handover, record_handover


def main(directory: str, old_name: str, new_name: str) -> None:
    old = pwd.getpwnam(old_name)
    new = pwd.getpwnam(new_name)
    has_private_group = any(group.gr_gid == old.pw_gid and group.gr_name == old_name for group in grp.getgrall())
    old_gid = old.pw_gid if has_private_group else -1
    record_handover(directory, Handover(old.pw_uid, new.pw_uid, old_gid, new.pw_gid))


if __name__ == "__main__":
    main(*sys.argv[1:])
