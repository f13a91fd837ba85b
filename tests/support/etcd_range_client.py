"""An in-memory replacement for the etcd client that answers range reads with real protobuf messages."""

from collections.abc import Callable
from typing import Any

from nasclustergui.core.errors import StoreError
from nasclustergui.core.profile import EtcdProfile
from nasclustergui.remote.etcd.leases import LeaseInfo
from nasclustergui.remote.etcd.rpc import etcd_protos
from nasclustergui.remote.keyvalue.types import KeyValue, to_bytes

END = b"\0"


class RangeClient:
    """`allowed` are the readable ranges (None: all). `calls` records (start, end, limit) of each range request."""

    def __init__(self, keys: dict[bytes, bytes], allowed: list[tuple[bytes, bytes]] | None = None) -> None:
        self.kvs = {key: KeyValue(key, value, n, n, 1) for n, (key, value) in enumerate(sorted(keys.items()), 2)}
        self.revision = len(keys) + 1
        self.allowed = allowed
        self.profile = EtcdProfile(user="nasadmin")
        self.calls: list[tuple[bytes, bytes, int]] = []

    def put(self, key: bytes, value: bytes, lease: int = 0) -> KeyValue:
        """Write a key as another client."""
        self.revision += 1
        old = self.kvs.get(key)
        created, version = (old.create_revision, old.version + 1) if old else (self.revision, 1)
        self.kvs[key] = KeyValue(
            key=key, value=value, create_revision=created, mod_revision=self.revision, version=version, lease=lease
        )
        return self.kvs[key]

    def delete(self, key: bytes) -> KeyValue:
        """Delete a key as another client, and return the KeyValue of its watch event."""
        self.revision += 1
        del self.kvs[key]
        return KeyValue(key=key, value=b"", create_revision=0, mod_revision=self.revision, version=0, lease=0)

    def get(self, key: str | bytes, **_more: Any) -> KeyValue | None:
        return self.kvs.get(to_bytes(key))

    def time_to_live(self, lease: int, **_more: Any) -> LeaseInfo:
        return LeaseInfo(lease, 15, 12)

    def _call(self, method: str, request: Any, _call_kind: Any = None, **_more: Any) -> Any:
        if method == "KV.Range":
            return self._range(request)
        m = etcd_protos()
        if method == "Auth.UserGet":
            return m.AuthUserGetResponse(roles=["nas"])
        if method == "Auth.RoleGet":
            reply = m.AuthRoleGetResponse()
            for start, end in self.allowed or ():
                reply.perm.add(permType=2, key=start, range_end=end)
            return reply
        raise AssertionError(method)

    def recorded_call(self, _question: object, _kind: object, ask: Callable[[], Any]) -> Any:
        return ask()

    def _range(self, request: Any, **_more: Any) -> Any:
        start = request.key
        end = request.range_end
        limit = request.limit
        self.calls.append((start, end, limit))
        if self.allowed is not None and not any(
            low <= start and (high == END or (end != END and end <= high)) for low, high in self.allowed
        ):
            raise StoreError("denied", details="etcdserver: permission denied")
        last = None if end == END else end
        found = [kv for k, kv in sorted(self.kvs.items()) if start <= k and (last is None or k < last)]
        shown = [] if request.count_only else found[: limit or None]
        reply = etcd_protos().RangeResponse(count=len(found), more=bool(limit) and len(found) > limit)
        reply.header.revision = self.revision
        for kv in shown:
            reply.kvs.add(
                key=kv.key,
                value=b"" if request.keys_only else kv.value,
                create_revision=kv.create_revision,
                mod_revision=kv.mod_revision,
                version=kv.version,
                lease=kv.lease,
            )
        return reply
