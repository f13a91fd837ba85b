"""Mount a CephFS with libcephfs, do one thing and unmount. launch.sh runs this in place of the `ceph` script.

Prints {"result": …}, or {"errno": …, "detail": …} and exits with status 1.

A client that is killed leaves a session, which blocks other clients and delays a failover. So the work is done by a
detached process that outlives the time limit and unmounts when the server answers again. It holds a lock meanwhile,
so that no second one mounts.
"""

import sys

sys.path = [folder for folder in sys.path if folder]  # Root must import nothing from the login user's directory.

import argparse
import errno
import fcntl
import json
import os
import select
import signal
import stat
import time
import zlib
from collections import deque
from contextlib import suppress

import cephfs
import rados
from rados_client import ceph_arguments, connect, create_client

LOCK_FILE = "/run/nascluster-probes.lock"
GIVE_UP_SECONDS = 900  # A mount can hang for ever, as when its file system has been deleted.
PROBE_FILE = b"/.nascluster-probe"
PROBE_DIRECTORY = b"/.nascluster-round-trips"
CONTENT = bytes(range(256)) * 64
WATCH_PREFIX = "user.nascluster.watch."  # The root's attributes that name directories below the listed levels
LISTED_LEVELS = 2
SUBVOLUME_LEVELS = 4  # /volumes/GROUP/SUBVOLUME/UUID
MAX_DIRECTORIES = 1000
MAX_ENTRIES = 5000  # A larger directory is not searched for subdirectories.
MAX_ATTRIBUTE_BYTES = 65536


class KeyUnavailableError(OSError):
    """The ordinary client's key cannot be fetched, which says nothing about the file system."""


def parse_arguments():
    parser = argparse.ArgumentParser(allow_abbrev=False)
    parser.add_argument("--file-system")
    parser.add_argument("--file-system-id")
    parser.add_argument("--operation", choices=OPERATIONS)
    parser.add_argument("--time-limit", type=float)
    parser.add_argument("--path", type=os.fsencode)
    parser.add_argument("--ordinary-client", help="mount only PROBE_DIRECTORY, with the key of this name")
    parser.add_argument("--max-bytes")
    parser.add_argument("--max-files")
    return parser.parse_known_args(ceph_arguments())


def ordinary_client(name, client_arguments):
    """Return a client with only this key, whose secret the profile's user fetches."""
    admin = connect(client_arguments)
    try:
        status, secret, message = admin.mon_command(json.dumps({"prefix": "auth get-key", "entity": name}), b"")
    finally:
        admin.shutdown()
    if status:
        raise KeyUnavailableError(-status, message)
    client = create_client(client_arguments, name)
    client.conf_set("keyring", os.devnull)
    client.conf_set("key", secret.decode().strip())
    return client


def mount(options, client_arguments):
    name = options.ordinary_client
    cluster = ordinary_client(name, client_arguments) if name else create_client(client_arguments)
    cluster.conf_set("client_metadata", "application=nascluster")
    cluster.conf_set("client_snapdir", ".snap")
    cluster.conf_set("client_permissions", "true" if name else "false")
    cluster.conf_set("client_oc", "false")  # Otherwise a read would come from the cache.
    fs = cephfs.LibCephFS(rados_inst=cluster)
    fs.mount(PROBE_DIRECTORY if name else b"/", options.file_system.encode())
    return fs


def attribute(fs, path, name):
    try:
        return fs.getxattr(path, name, size=MAX_ATTRIBUTE_BYTES)
    except cephfs.NoData:
        return b""


def number(fs, path, name):
    return int(attribute(fs, path, name) or 0)


def subdirectories(fs, path):
    names = []
    with fs.opendir(path) as directory:
        while entry := fs.readdir(directory):
            if entry.is_dir() and entry.d_name not in (b".", b".."):
                names.append(entry.d_name)
    return sorted(names)


def snapshots(fs, path):
    """Yield a directory's own snapshots. Those of its ancestors start with an underscore."""
    folder = os.path.join(path, b".snap")
    for name in subdirectories(fs, folder):
        if not name.startswith(b"_"):
            created_at = attribute(fs, os.path.join(folder, name), "ceph.snap.btime")
            yield {"name": os.fsdecode(name), "created_at": float(created_at or 0)}


def describe(fs, path):
    """Return a directory's usage, quota and snapshots, or None if there is no such directory."""
    try:
        if not stat.S_ISDIR(fs.lstat(path).st_mode):
            return None
        return {
            "path": os.fsdecode(path),
            "used_bytes": number(fs, path, "ceph.dir.rbytes"),
            "used_files": number(fs, path, "ceph.dir.rentries"),
            "max_bytes": number(fs, path, "ceph.quota.max_bytes"),
            "max_files": number(fs, path, "ceph.quota.max_files"),
            "is_empty": not number(fs, path, "ceph.dir.entries"),
            "layout_pool": os.fsdecode(attribute(fs, path, "ceph.dir.layout.pool")),
            "layout_namespace": os.fsdecode(attribute(fs, path, "ceph.dir.layout.pool_namespace")),
            "snapshots": list(snapshots(fs, path)),
        }
    except (cephfs.ObjectNotFound, cephfs.NotDirectory):
        return None


def listed_levels(path):
    return SUBVOLUME_LEVELS if (path + b"/").startswith(b"/volumes/") else LISTED_LEVELS


def watch_attribute(path):
    return f"{WATCH_PREFIX}{zlib.crc32(path):08x}"


def watched_paths(fs):
    length, names = fs.listxattr(b"/", size=MAX_ATTRIBUTE_BYTES)
    own_names = (name for name in os.fsdecode(names[:length]).split("\0") if name.startswith(WATCH_PREFIX))
    return sorted(attribute(fs, b"/", name) for name in own_names)


def watch(fs, path):
    """Make sure that later listings contain the directory."""
    if path.count(b"/") > LISTED_LEVELS:
        fs.setxattr(b"/", watch_attribute(path), path, 0)


def list_directories(fs, options):
    """Describe the watched directories and the top levels, breadth first, in at most half of the time limit."""
    stop_at = time.monotonic() + options.time_limit / 2
    pending = deque([b"/", PROBE_DIRECTORY, *watched_paths(fs)])
    found = {}
    is_complete = True
    while pending and len(found) < MAX_DIRECTORIES and time.monotonic() < stop_at:
        path = pending.popleft()
        found[path] = describe(fs, path)
        if found[path] and path.rstrip(b"/").count(b"/") < listed_levels(path):
            with suppress(cephfs.ObjectNotFound):
                if not number(fs, path, "ceph.dir.subdirs"):
                    continue
                if number(fs, path, "ceph.dir.entries") > MAX_ENTRIES:
                    is_complete = False
                else:
                    pending.extend(os.path.join(path, name) for name in subdirectories(fs, path))
    return {"directories": list(filter(None, found.values())), "is_complete": is_complete and not pending}


def create_directory(fs, options):
    with suppress(cephfs.ObjectExists):
        fs.mkdirs(options.path, 0o755)
    watch(fs, options.path)


def delete_directory(fs, options):
    if options.path == PROBE_DIRECTORY:
        with suppress(cephfs.ObjectNotFound):
            fs.unlink(PROBE_DIRECTORY + PROBE_FILE)  # Left by a crash
    fs.rmdir(options.path)
    with suppress(cephfs.NoData):
        fs.removexattr(b"/", watch_attribute(options.path))


def set_quota(fs, options):
    for name, limit in (("max_bytes", options.max_bytes), ("max_files", options.max_files)):
        if limit is not None:
            fs.setxattr(options.path, f"ceph.quota.{name}", limit.encode(), 0)


def round_trip(fs, _options):
    """Write and read a file that is already unlinked, so that it disappears with the session.

    Its name is fixed, so the next run removes it after a crash.
    """
    descriptor = fs.open(PROBE_FILE, os.O_CREAT | os.O_RDWR | os.O_NOFOLLOW, 0o600)
    try:
        with suppress(cephfs.ObjectNotFound):
            fs.unlink(PROBE_FILE)
        fs.write(descriptor, CONTENT, 0)
        fs.fsync(descriptor, 0)
        if fs.read(descriptor, 0, len(CONTENT)) != CONTENT:
            raise OSError(errno.EIO, "The file that was read back differs")
    finally:
        fs.close(descriptor)


OPERATIONS = {
    "access": lambda fs, _options: number(fs, b"/", "ceph.dir.rbytes"),
    "round-trip": round_trip,
    "list": list_directories,
    "describe": lambda fs, options: describe(fs, options.path),
    "create-directory": create_directory,
    "delete-directory": delete_directory,
    "set-quota": set_quota,
    "create-snapshot": lambda fs, options: fs.mkdir(options.path, 0o755),
    "delete-snapshot": lambda fs, options: fs.rmdir(options.path),
}


def work(options, client_arguments):
    """Run the operation once no earlier one of its kind is left, and return the answer."""
    try:
        signal.alarm(int(options.time_limit) + 2)
        lock = os.open(LOCK_FILE, os.O_CREAT | os.O_RDWR, 0o600)
        identity = f"cephfs {options.file_system} {options.file_system_id} {options.operation}"
        fcntl.lockf(lock, fcntl.LOCK_EX, 1, zlib.crc32(identity.encode()))
        signal.alarm(GIVE_UP_SECONDS)
        fs = mount(options, client_arguments)
        try:
            return {"result": OPERATIONS[options.operation](fs, options)}
        finally:
            fs.unmount()
    except KeyUnavailableError as error:
        return {"errno": "ENOENT" if error.errno == errno.ENOENT else "ENOKEY", "detail": str(error)}
    except (OSError, cephfs.Error, rados.Error) as error:
        return {"errno": errno.errorcode.get(getattr(error, "errno", None), ""), "detail": str(error)}


def start_worker(options, client_arguments):
    """Start the detached process, and return the pipe on which it answers."""
    reader, writer = os.pipe()
    if os.fork():
        os.close(writer)
        return os.fdopen(reader)
    try:
        os.setsid()
        os.close(reader)
        for standard_stream in range(3):
            os.dup2(os.open(os.devnull, os.O_RDWR), standard_stream)
        with os.fdopen(writer, "w") as pipe:
            json.dump(work(options, client_arguments), pipe)
    finally:
        os._exit(0)


def main():
    options, client_arguments = parse_arguments()
    pipe = start_worker(options, client_arguments)
    if select.select([pipe], [], [], options.time_limit)[0]:
        answer = json.loads(pipe.read() or '{"errno": "EIO", "detail": "The client ended without an answer."}')
    else:
        answer = {"errno": "ETIMEDOUT", "detail": "The file system did not respond. The request is still pending."}
    print(json.dumps(answer))
    sys.exit(answer.get("detail"))


main()
