"""The Ceph pool of the failover volumes, through librados. Every request has a time limit."""

from __future__ import annotations

import errno
import json
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import datetime, timedelta, timezone
from typing import Any, NamedTuple

import rados
import rbd

from nascluster_volume.record import Record, decode_record, encode_record
from nascluster_volume.volume import CEPH_USER, POOL, VolumeError

REQUEST_SECONDS = 5
LASTING_FENCE = timedelta(days=3650)  # A hung client resumes writing when its entry expires.
_PROBE_OBJECTS = 64  # With three copies each, they reach practically every OSD of an office's cluster.
_MAX_RECORD_BYTES = 1 << 20
_VERSION_CONFLICTS = (errno.ERANGE, errno.EOVERFLOW)
_IMAGE_FEATURES = 61  # layering, exclusive-lock, object-map, fast-diff and deep-flatten, whatever ceph.conf says
_CLIENT_OPTIONS = {
    # Ask for a newer OSD map, and for another monitor, well before a request times out.
    "objecter_timeout": "0.5",
    "objecter_tick_interval": "0.5",
    "mon_client_ping_interval": "1",
    "mon_client_ping_timeout": "4",
    "rbd_blocklist_on_break_lock": "false",
    "ms_async_op_threads": "1",
}


class CephUnavailable(VolumeError):
    """Ceph has not carried out a request, or not in time. It may still do so."""


class ImageLock(NamedTuple):
    owner: str
    cookie: str
    client: str


class PoolSpace(NamedTuple):
    """In bytes of one copy."""

    stored: int
    available: int


class Pool:
    """A connection that is opened when it is needed. Methods raise VolumeError."""

    def __init__(self, request_seconds: int = REQUEST_SECONDS) -> None:
        self._request_seconds = request_seconds
        self._cluster: Any = None
        self._objects: Any = None

    @contextmanager
    def _connected(self) -> Iterator[Any]:
        try:
            if self._objects is None:
                self._connect()
            yield self._objects
        except (rados.TimedOut, rbd.Timeout) as error:
            raise CephUnavailable("Ceph does not respond.") from error
        except (rados.Error, rbd.Error) as error:
            self._disconnect()  # A client that was refused once may never recover.
            raise CephUnavailable(f"Ceph has refused a request: {error}") from error

    def _connect(self) -> None:
        self._disconnect()
        limits = ("client_mount_timeout", "rados_mon_op_timeout", "rados_osd_op_timeout")
        options = {**_CLIENT_OPTIONS, **dict.fromkeys(limits, str(self._request_seconds))}
        self._cluster = rados.Rados(rados_id=CEPH_USER, conffile="", conf=options)
        self._cluster.connect()
        objects = self._cluster.open_ioctx(POOL)
        objects.set_osdmap_full_try()  # An error instead of a wait
        self._objects = objects

    def _disconnect(self) -> None:
        if self._objects is not None:
            self._objects.close()
        if self._cluster is not None:
            self._cluster.shutdown()
        self._objects = None
        self._cluster = None

    def _command(self, prefix: str, **arguments: object) -> bytes:
        with self._connected():
            request = json.dumps({"prefix": prefix, "format": "json", **arguments})
            status, output, message = self._cluster.mon_command(request, b"")
        if status:
            raise CephUnavailable(f"“ceph {prefix}” has failed: {message or status}")
        return bytes(output)

    def find_record(self, name: str) -> Record | None:
        with self._connected() as objects:
            try:
                return decode_record(objects.read(_record_object(name), _MAX_RECORD_BYTES))
            except rados.ObjectNotFound:
                return None

    def read_record(self, name: str) -> Record:
        record = self.find_record(name)
        if record is None:
            raise VolumeError(f"The pool {POOL} has no volume {name}.")
        return record

    def update_record(self, name: str, change: Callable[[Record], Record]) -> Record:
        """Apply `change` to the current record, again if another node was faster, and return the result."""
        while True:
            old = self.read_record(name)
            new = change(old)
            if new == old:
                return new
            with self._connected() as objects, rados.WriteOpCtx() as operation:
                operation.assert_version(objects.get_last_version())
                operation.write_full(encode_record(new))
                try:
                    objects.operate_write_op(operation, _record_object(name))
                except rados.OSError as error:
                    if error.errno not in _VERSION_CONFLICTS:
                        raise
                else:
                    return new

    def create_record(self, name: str) -> None:
        with self._connected() as objects, rados.WriteOpCtx() as operation:
            operation.new(rados.LIBRADOS_CREATE_EXCLUSIVE)
            operation.write_full(encode_record(Record()))
            objects.operate_write_op(operation, _record_object(name))

    def delete_record(self, name: str) -> None:
        with self._connected() as objects, suppress(rados.ObjectNotFound):
            objects.remove_object(_record_object(name))

    def is_writable(self) -> bool:
        """Return whether every part of the pool takes writes now. If so, a volume that stalls is itself at fault."""
        try:
            groups = json.loads(self._command("status"))["pgmap"]
            if groups.get("inactive_pgs_ratio") or groups.get("unknown_pgs_ratio"):
                return False
            with self._connected() as objects:
                writes = [objects.aio_write_full(f"nascluster-probe.{n}", b"probe") for n in range(_PROBE_OBJECTS)]
                for write in writes:
                    write.wait_for_complete()
                return not any(write.get_return_value() for write in writes)
        except CephUnavailable:
            return False

    def space(self) -> PoolSpace:
        for pool in json.loads(self._command("df"))["pools"]:
            if pool["name"] == POOL:
                return PoolSpace(pool["stats"]["stored"], pool["stats"]["max_avail"])
        raise CephUnavailable(f"Ceph reports no figures for the pool {POOL}.")

    def blocklist(self, client: str, duration: timedelta) -> None:
        """Make the OSDs refuse a client. An OSD learns of it before it serves any client that connects later."""
        expiry = self._blocklist_expiry(client)
        if expiry is not None and expiry - datetime.now(timezone.utc) < duration / 2:
            self.remove_from_blocklist(client)  # Adding it again would keep the earlier expiry.
        self._command("osd blocklist", blocklistop="add", addr=client, expire=duration.total_seconds())

    def _blocklist_expiry(self, client: str) -> datetime | None:
        until = json.loads(self._command("osd dump"))["blocklist"].get(client)
        return datetime.strptime(until, "%Y-%m-%dT%H:%M:%S.%f%z") if until else None

    def remove_from_blocklist(self, client: str) -> None:
        self._command("osd blocklist", blocklistop="rm", addr=client)

    def image_locks(self, name: str) -> list[ImageLock]:
        with self._connected() as objects, rbd.Image(objects, name, read_only=True) as image:
            locks = image.list_lockers()
        return [ImageLock(*locker) for locker in locks["lockers"]] if locks else []

    def break_lock(self, name: str, lock: ImageLock) -> None:
        with self._connected() as objects, rbd.Image(objects, name) as image, suppress(rbd.ImageNotFound):
            image.break_lock(lock.owner, lock.cookie)

    def image_size(self, name: str) -> int | None:
        """Return None if there is no such image."""
        with self._connected() as objects:
            try:
                with rbd.Image(objects, name, read_only=True) as image:
                    return int(image.size())
            except rbd.ImageNotFound:
                return None

    def create_image(self, name: str, size: int) -> None:
        with self._connected() as objects:
            rbd.RBD().create(objects, name, size, old_format=False, features=_IMAGE_FEATURES)

    def grow_image(self, name: str, size: int) -> None:
        """Ceph refuses while the image is mapped."""
        with self._connected() as objects, rbd.Image(objects, name) as image:
            if image.size() < size:
                image.resize(size)

    def delete_image(self, name: str) -> None:
        with self._connected() as objects, suppress(rbd.ImageNotFound):
            rbd.RBD().remove(objects, name)


def _record_object(name: str) -> str:
    return f"nascluster-volume.{name}"
