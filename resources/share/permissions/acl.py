"""Read or change the ACL of a folder in a share. No symbolic link below the share's directory is followed.

Usage: acl.py read SHARE PATH
       acl.py set SHARE PATH OLD_ACL NEW_ACL
       acl.py propagate SHARE PATH ACL [KEEP]
       acl.py close SHARE PATH
       acl.py stop propagate|close SHARE PATH [ACL [KEEP]]
SHARE and the ACLs are JSON, and PATH is relative to the share. `propagate` and `close` are jobs; see tree_job.py.
With KEEP, what has narrower permissions is not opened; see narrower.py. It is JSON with the folder's ACL "before" the
change, and the trustees that are "removed" even if the folder had no entry for them.
"""

import errno
import json
import os
import resource
import stat
import struct
import sys
import threading
import time
from contextlib import suppress

from acl_entries import DEFAULT, FILES, FOLDERS, INHERIT_ONLY, INHERITED, NO_PROPAGATE, PROTECTED, entry
from narrower import PosixNarrowing, WindowsNarrowing
from nascluster_node.access_history import record_permissions
from nascluster_node.commands import run_command
from nascluster_node.mounts import mount_at
from nascluster_node.names import SNAPSHOTS, is_internal_name
from tree_job import FinishedFiles, TreeJob, report, require_no_job_at

OPEN_FLAGS = os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK
MAX_LISTED = 1000
ESTIMATE_AFTER_SECONDS = 3
SUBVOLUME_INODE = 256
VERSIONS_PROGRAM = "/usr/local/lib/nascluster-versions/nascluster-versions"
BINDINGS_MISSING = 3  # An exit status
# On a folder, as JSON, until its contents have followed: who has lost rights, and an interrupted job's ACL "before".
PENDING = "trusted.nascluster.pending-acl"


def attribute(fd, name):
    try:
        return os.getxattr(fd, name)
    except OSError as error:
        if error.errno not in (errno.ENODATA, errno.EOPNOTSUPP):
            raise
    return b""


class PosixAcls:
    """The mode, and the attributes that linux/posix_acl_xattr.h describes."""

    TAGS = ("user:", "user:{}", "group:", "group:{}", "mask:", "other:")  # By the number of their bit
    Narrowing = PosixNarrowing

    def read(self, fd):
        info = os.fstat(fd)
        shifts = {"user:": 6, "group:": 3, "other:": 0}
        from_mode = [entry(trustee, info.st_mode >> shift & 7) for trustee, shift in shifts.items()]
        entries = self.unpack(attribute(fd, "system.posix_acl_access"), 0) or from_mode
        if stat.S_ISDIR(info.st_mode):
            entries += self.unpack(attribute(fd, "system.posix_acl_default"), DEFAULT)
        owners = {"owner": f"user:{info.st_uid}", "group": f"group:{info.st_gid}"}
        return {**owners, "control": info.st_mode & 0o7000, "entries": entries}

    def unpack(self, data, flags):
        records = sorted(struct.iter_unpack("<HHI", data[4:]), key=lambda record: (record[0], record[2]))
        return [entry(self.TAGS[tag.bit_length() - 1].format(number), rights, flags) for tag, rights, number in records]

    def pack(self, entries):
        data = struct.pack("<I", 2)
        for item in entries:
            kind, number = item["trustee"].split(":")
            tag = 1 << self.TAGS.index(kind + (":{}" if number else ":"))
            data += struct.pack("<HHI", tag, item["rights"], int(number or 0xFFFFFFFF))
        return data

    def write(self, fd, acl):
        access = [item for item in acl["entries"] if not item["flags"]]
        default = [item for item in acl["entries"] if item["flags"]]
        if default:
            os.setxattr(fd, "system.posix_acl_default", self.pack(default))
        elif attribute(fd, "system.posix_acl_default"):
            os.removexattr(fd, "system.posix_acl_default")
        rights = {item["trustee"]: item["rights"] for item in access}
        if "mask:" in rights or attribute(fd, "system.posix_acl_access"):
            os.setxattr(fd, "system.posix_acl_access", self.pack(access))
        os.fchown(fd, *(int(acl[key].split(":")[1]) for key in ("owner", "group")))
        group_rights = rights.get("mask:", rights["group:"])
        os.fchmod(fd, acl["control"] | rights["user:"] << 6 | group_rights << 3 | rights["other:"])

    def inherit(self, parent, own, mode):
        default = [item for item in parent["entries"] if item["flags"]]
        is_folder = stat.S_ISDIR(mode)
        limit = 7 if is_folder or mode & 0o111 else 6
        access = [entry(item["trustee"], item["rights"] & limit) for item in default or parent["entries"]]
        if not is_folder:
            return {**own, "group": parent["group"], "control": 0, "entries": access}
        return {**parent, "owner": own["owner"], "entries": access + default}


class PosixAclsWithoutOthers(PosixAcls):
    """Everything keeps its own ACL, except for the rights of “other”."""

    def inherit(self, parent, own, mode):
        return self.limit_others(own, 0)

    def limit_others(self, acl, limit):
        entries = [
            {**item, "rights": item["rights"] & limit} if item["trustee"] == "other:" else item
            for item in acl["entries"]
        ]
        return {**acl, "entries": entries}


class WindowsAcls:
    """Security descriptors. Samba's own code stores them, and derives the POSIX ACLs as it does for a client."""

    SERVICE = "nascluster-acl"
    OWNER_GROUP_DACL = 7
    SELF_RELATIVE_DACL = 0x8004
    AUTO_INHERITED = 0x400
    FULL_CONTROL = 0x1F01FF
    Narrowing = WindowsNarrowing

    def __init__(self, options):
        try:
            from samba import auth_util
            from samba.dcerpc import security
            from samba.samba3 import param, smbd
        except ImportError:
            sys.stderr.write("python3-samba is not installed.\n")
            sys.exit(BINDINGS_MISSING)
        # The share's other modules would log or redirect the calls.
        lines = ["[global]", "include = /etc/samba/smb.conf", f"[{self.SERVICE}]", "path = /", "read only = no"]
        lines += ["vfs objects = acl_xattr", *map(" = ".join, options.items())]
        config = os.memfd_create("smb.conf")
        os.write(config, "\n".join([*lines, ""]).encode())
        param.get_context().load(f"/proc/self/fd/{config}")
        self.smbd = smbd
        self.security = security
        self.session = auth_util.system_session_unix()

    def read(self, fd):
        path = os.readlink(f"/proc/self/fd/{fd}")
        descriptor = self.smbd.get_nt_acl(path, self.OWNER_GROUP_DACL, self.session, service=self.SERVICE)
        entries = [entry("S-1-1-0", self.FULL_CONTROL)]
        if descriptor.dacl is not None:
            aces = descriptor.dacl.aces or []
            if any(ace.type > 1 for ace in aces):
                raise ValueError("ACL entries other than allow and deny are not supported.")
            entries = [entry(str(ace.trustee), ace.access_mask, ace.flags, is_denial=bool(ace.type)) for ace in aces]
        owners = {"owner": str(descriptor.owner_sid), "group": str(descriptor.group_sid)}
        return {**owners, "control": descriptor.type & (self.AUTO_INHERITED | PROTECTED), "entries": entries}

    def build_ace(self, item):
        ace = self.security.ace()
        ace.type = int(item["is_denial"])
        ace.flags = item["flags"]
        ace.access_mask = item["rights"]
        ace.trustee = self.security.dom_sid(item["trustee"])
        return ace

    def write(self, fd, acl):
        dacl = self.security.acl()
        dacl.revision = self.security.SECURITY_ACL_REVISION_NT4
        dacl.aces = list(map(self.build_ace, acl["entries"]))
        dacl.num_aces = len(acl["entries"])
        descriptor = self.security.descriptor()
        descriptor.type = acl["control"] | self.SELF_RELATIVE_DACL
        descriptor.owner_sid = self.security.dom_sid(acl["owner"])
        descriptor.group_sid = self.security.dom_sid(acl["group"])
        descriptor.dacl = dacl
        path = f"/proc/self/fd/{fd}"  # The file's own name may have become a link.
        self.smbd.set_nt_acl(path, self.OWNER_GROUP_DACL, descriptor, self.session, service=self.SERVICE)

    def inherit(self, parent, own, mode):
        is_folder = stat.S_ISDIR(mode)
        creators = {"S-1-3-0": own["owner"], "S-1-3-1": own["group"]}
        entries = []
        for item in parent["entries"]:
            flags = item["flags"]
            applies = flags & (FOLDERS if is_folder else FILES)
            passed_on = flags & (FILES | FOLDERS) if is_folder and not flags & NO_PROPAGATE else 0
            if applies and item["trustee"] not in creators:
                entries.append({**item, "flags": INHERITED | passed_on})
                continue
            if applies:
                entries.append({**item, "trustee": creators[item["trustee"]], "flags": INHERITED})
            if passed_on:
                entries.append({**item, "flags": INHERITED | INHERIT_ONLY | passed_on})
        return {**own, "control": self.AUTO_INHERITED, "entries": entries}


def open_path(share, path):
    """Return the descriptors of the path and of all folders above it, by their paths."""
    if not os.path.ismount(share["mount"]):
        raise ValueError(f"{share['mount']} is not mounted")
    fd = os.open("/", OPEN_FLAGS)
    current = "/"
    opened = {current: fd}
    try:
        for name in filter(None, f"{os.path.realpath(share['path'])}/{path}".split("/")):
            current = os.path.join(current, name)
            mode = os.lstat(name, dir_fd=fd).st_mode
            if name == ".." or not (stat.S_ISDIR(mode) or stat.S_ISREG(mode)):
                raise ValueError(f"{current} is a link or a special file")
            fd = os.open(name, OPEN_FLAGS, dir_fd=fd)
            opened[current] = fd
    except (OSError, ValueError):
        close_all(opened.values())
        raise
    return opened


def close_all(descriptors):
    for fd in descriptors:
        os.close(fd)


def is_recycle_bin(name):
    return name == ".recycle" or name.startswith(".recycle-")


def is_internal(share, path):
    """GlusterFS shows the snapshots in every folder. The other names are internal only at the top of the volume."""
    return os.path.basename(path) == SNAPSHOTS or (share["path"] == share["mount"] and is_internal_name(path))


def has_read_only_attribute(fd):
    data = attribute(fd, "user.DOSATTRIB")
    if data.startswith(b"0x"):
        return bool(int(data.partition(b"\0")[0], 16) & 1)
    return len(data) > 12 and bool(data[12] & 1)


def describe(share, acls, opened, path):
    *_above, parent, fd = opened.values()
    is_folder = stat.S_ISDIR(os.fstat(fd).st_mode)
    subfolders = []
    if is_folder:
        with os.scandir(fd) as children:
            for index, child in enumerate(children):
                if index == MAX_LISTED:
                    break
                is_reserved = is_recycle_bin(child.name) or is_internal(share, os.path.join(path, child.name))
                if child.is_dir(follow_symlinks=False) and not is_reserved:
                    subfolders.append(child.name)
    return {
        "acl": acls.read(fd),
        "parent_acl": acls.read(parent) if path else None,
        "posix_acls": {name: PosixAcls().read(other) for name, other in opened.items()},
        "is_folder": is_folder,
        "has_read_only_attribute": not is_folder and has_read_only_attribute(fd),
        "subfolders": sorted(subfolders),
    }


class Propagation:
    """Replaces the ACLs below a folder. With `narrowing`, what has narrower ones only loses rights."""

    def __init__(self, share, acls, job, narrowing=None):
        self.narrowing = narrowing
        self.job = job
        self.finished_files = FinishedFiles(job.record)
        self.share = share
        self.top = os.path.realpath(share["path"])
        self.acls = acls
        self.counts = {"changed": 0, "unchanged": 0, "skipped": 0, "failed": 0}
        self.narrower = 0
        self.recognised = 0
        self.total = None
        self.started_at = self.reported_at = time.monotonic()

    def walk_folders(self, folders, acl):
        """`folders` has a descriptor for each path. They are counted meanwhile, which is much quicker."""
        threading.Thread(target=self.count_total, args=(folders,), daemon=True).start()
        for path, fd in folders.items():
            self.walk(fd, path, acl, is_kept=False)
        self.finished_files.save()
        report({"narrower_count": self.narrower})
        report({"counts": self.counts, "is_complete": True})
        if self.counts["failed"]:
            sys.exit(f"Files and folders that could not be changed: {self.counts['failed']}")

    def count_total(self, folders):
        total = 0
        with suppress(OSError):
            for path, fd in folders.items():
                for parent, subfolders, files, _fd in os.fwalk(dir_fd=fd):
                    total += len(subfolders) + len(files)
                    paths = {name: os.path.normpath(os.path.join(path, parent, name)) for name in subfolders}
                    subfolders[:] = [name for name in subfolders if not is_internal(self.share, paths[name])]
            self.total = total

    def walk(self, fd, path, acl, *, is_kept):
        for name in os.listdir(fd):
            child_path = os.path.join(path, name)
            try:
                self.visit(fd, child_path, acl, is_parent_kept=is_kept)
            except Exception as error:  # Samba's errors have no common base class.
                self.count("failed", f"{child_path}: {error}")

    def visit(self, parent_fd, path, parent_acl, *, is_parent_kept):
        name = os.path.basename(path)
        info = None if is_internal(self.share, path) else os.lstat(name, dir_fd=parent_fd)
        if info is None or not self.is_eligible(path, info, parent_fd):
            self.count("skipped", path)
            return
        if self.finished_files.recognise(path, info.st_ino, info.st_ctime_ns, parent_acl):
            self.recognised += 1
            self.count("unchanged")
            return
        fd = os.open(name, OPEN_FLAGS, dir_fd=parent_fd)
        try:
            info = os.fstat(fd)
            if not self.is_eligible(path, info, parent_fd):
                raise ValueError("it was replaced meanwhile")
            own = self.acls.read(fd)
            acl = self.acls.inherit(parent_acl, own, info.st_mode)
            is_in_bin = any(map(is_recycle_bin, path.split("/")))
            is_kept = self.narrowing and (is_parent_kept or is_in_bin)
            if self.narrowing and not is_kept and acl != own and self.narrowing.is_narrower(own, info.st_mode):
                is_kept = True
                self.count_narrower(path)
            if is_kept:
                acl = self.narrowing.limit(parent_acl, own, info.st_mode)
            # Samba deletes files for good if their user cannot write to the folders of the bin.
            is_unchanged = acl == own or (stat.S_ISDIR(info.st_mode) and is_in_bin)
            if not is_unchanged:
                self.acls.write(fd, acl)
                info = os.fstat(fd)
                if self.acls.read(fd) != acl:
                    raise ValueError("the new ACL is not in effect")
            if stat.S_ISREG(info.st_mode) and (is_parent_kept or not is_kept):  # The others are listed again.
                self.finished_files.add(path, info.st_ino, info.st_ctime_ns, parent_acl)
            self.count("unchanged" if is_unchanged else "changed")
            if stat.S_ISDIR(info.st_mode):
                self.walk(fd, path, acl, is_kept=is_kept)
        finally:
            os.close(fd)

    def is_eligible(self, path, info, parent_fd):
        """A file with several hard links may also be outside the folder. A subvolume has its own device number."""
        is_single_file = stat.S_ISREG(info.st_mode) and info.st_nlink == 1
        is_folder = stat.S_ISDIR(info.st_mode)
        if is_folder and info.st_ino == SUBVOLUME_INODE and mount_at(f"{self.top}/{path}") is None:
            return True
        return (is_single_file or is_folder) and info.st_dev == os.fstat(parent_fd).st_dev

    def count_narrower(self, path):
        self.narrower += 1
        if self.narrower <= MAX_LISTED:
            report({"narrower": path})

    def count(self, outcome, detail=""):
        self.counts[outcome] += 1
        if detail and self.counts[outcome] <= MAX_LISTED:
            report({outcome: detail})
        if time.monotonic() - self.reported_at > 1:
            self.reported_at = time.monotonic()
            self.finished_files.save()
            report({"counts": self.counts, **self.estimate()})
            self.job.exit_if_stopped()

    def estimate(self):
        """Files that an earlier run has finished take next to no time."""
        done = sum(self.counts.values())
        if self.total is None or done >= self.total:
            return {}
        elapsed = time.monotonic() - self.started_at
        examined = done - self.recognised
        to_examine = self.total - done - self.finished_files.not_yet_met
        if elapsed < ESTIMATE_AFTER_SECONDS or min(examined, to_examine) <= 0:
            return {"total": self.total}
        return {"total": self.total, "seconds_left": elapsed * to_examine / examined}


def open_in_recycle_bins(share, path):
    """Return the descriptors of the folders that hold what was deleted from this one, by their paths."""
    _usual, highest = resource.getrlimit(resource.RLIMIT_NOFILE)
    resource.setrlimit(resource.RLIMIT_NOFILE, (highest, highest))  # Each person has a bin.
    folders = {}
    for name in filter(is_recycle_bin, os.listdir(share["path"])) if path else ():
        with suppress(FileNotFoundError, NotADirectoryError, ValueError):
            *above, fd = open_path(share, f"{name}/{path}").values()
            close_all(above)
            if stat.S_ISDIR(os.fstat(fd).st_mode):
                folders[f"{name}/{path}"] = fd
    return folders


def acls_of(share):
    return WindowsAcls(share["options"]) if share["kind"] == "windows" else PosixAcls()


def open_unchanged_folder(share, acls, path, expected):
    fd = list(open_path(share, path).values())[-1]
    if not stat.S_ISDIR(os.fstat(fd).st_mode) or acls.read(fd) not in expected:
        sys.exit("The folder's permissions have changed since they were read.")
    return fd


def read_pending(fd):
    return json.loads(attribute(fd, PENDING) or '{"limited": []}')


def write_pending(fd, pending):
    """Without room for it, only a later or repeated job knows less."""
    with suppress(OSError):
        os.setxattr(fd, PENDING, json.dumps(pending).encode())


def set_acl(share, path, old, new):
    acls = acls_of(share)
    fd = open_unchanged_folder(share, acls, path, [old, new])
    write_pending(fd, {"limited": sorted(acls.Narrowing.find_limited(old, new).union(read_pending(fd)["limited"]))})
    acls.write(fd, new)
    with suppress(OSError):  # A full volume must not keep access open.
        record_permissions(share["path"], path, fd)


def start_narrowing(acls, fd, acl, keep):
    pending = read_pending(fd)
    before = pending["before"] if pending.get("after") == acl == keep["before"] else keep["before"]
    limited = acls.Narrowing.find_limited(before, acl).union(pending["limited"], keep["removed"])
    write_pending(fd, {"limited": sorted(limited), "before": before, "after": acl})
    return acls.Narrowing(before, acl, limited)


def propagate(job, share, path, acl, keep=None):
    acls = acls_of(share)
    fd = open_unchanged_folder(share, acls, path, [acl])
    narrowing = keep and start_narrowing(acls, fd, acl, keep)
    Propagation(share, acls, job, narrowing).walk_folders({path: fd, **open_in_recycle_bins(share, path)}, acl)
    with suppress(OSError):
        os.removexattr(fd, PENDING)


def close_to_others(job, share, path):
    """The top folder comes last, so that an interrupted run is still reported. That of a volume stays traversable."""
    acls = PosixAclsWithoutOthers()
    fd = list(open_path(share, path).values())[-1]
    propagation = Propagation(share, acls, job)
    propagation.walk_folders({path: fd}, None)
    acls.write(fd, acls.limit_others(acls.read(fd), stat.S_IXOTH if mount_at(propagation.top) else 0))


def note_for_previous_versions(folder):
    """Let the new permissions bound the folder's earlier versions even if it is deleted before the next snapshot."""
    if os.path.exists(VERSIONS_PROGRAM):
        run_command("/usr/bin/python3", "-IBXutf8", VERSIONS_PROGRAM, "note-rights", folder, check=False)  # May be full


def main(arguments):
    is_stop = arguments[0] == "stop"
    action, share_json, path, *acl_jsons = arguments[1:] if is_stop else arguments
    share = json.loads(share_json)
    folder = os.path.normpath(f"{share['path']}/{path}")
    expected = list(map(json.loads, acl_jsons))
    # Once the folder has its new ACL, the same change has another one "before".
    job = TreeJob(folder, action, expected[:1], *(keep["removed"] for keep in expected[1:] if action == "propagate"))
    if is_stop:
        job.stop()
    elif action == "read":
        report(describe(share, acls_of(share), open_path(share, path), path))
    elif action == "set":
        require_no_job_at(folder)
        set_acl(share, path, *expected)
        note_for_previous_versions(folder)
    else:
        work = close_to_others if action == "close" else propagate
        job.start_and_follow(lambda: work(job, share, path, *expected))


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (OSError, ValueError) as failure:
        sys.exit(str(failure))
