"""A proxy in front of a real etcd that denies the calls that newer etcd releases deny, and passes on all others."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from nasclustergui.remote.etcd.rpc import etcd_protos, grpc_module

MEMBERS = "Cluster.MemberList"
STATUS = "Maintenance.Status"
ALARM = "Maintenance.Alarm"
LEASES = "Lease.LeaseLeases"  # denied unless the user may read the keys of all leases
RESTRICTED = (MEMBERS, STATUS, ALARM, LEASES)
ROOT_ONLY_BY_RELEASE = {
    "3.5.28": RESTRICTED,
    "3.5.31": (STATUS, LEASES),
    "3.5.32": (LEASES,),
}
_STREAMS = ("Watch", "LeaseKeepAlive", "Snapshot")


class RestrictingProxy:
    """Listens on `url` and forwards to `target` ("host:port", TLS), emulating `release` (see
    `ROOT_ONLY_BY_RELEASE`).
    """

    def __init__(self, port: int, target: str, ca: str, release: str) -> None:
        self.url = f"http://127.0.0.1:{port}"
        self.release = release
        self._users: dict[str, str] = {}
        credentials = grpc_module().ssl_channel_credentials(Path(ca).read_bytes())
        self._channel = grpc_module().secure_channel(target, credentials)
        self._server = grpc_module().server(ThreadPoolExecutor(16), (_Relay(self),))
        assert self._server.add_insecure_port(f"127.0.0.1:{port}") == port
        self._server.start()

    def stop(self) -> None:
        """Stop the proxy. The member keeps running."""
        self._server.stop(0).wait()
        self._channel.close()

    def refusal(self, method: str, metadata: dict[str, str]) -> tuple[Any, str] | None:
        """Return the release's error for this call, or None if it is allowed."""
        if method not in RESTRICTED:
            return None
        if "token" not in metadata:
            return grpc_module().StatusCode.INVALID_ARGUMENT, "etcdserver: user name is empty"
        if method in ROOT_ONLY_BY_RELEASE[self.release] and self._users.get(metadata["token"]) != "root":
            return grpc_module().StatusCode.PERMISSION_DENIED, "etcdserver: permission denied"
        return None

    def unary(self, path: str, request: bytes, context: Any) -> bytes:
        """Forward a unary call."""
        metadata = dict(context.invocation_metadata())
        service, _slash, name = path.removeprefix("/etcdserverpb.").partition("/")
        if refused := self.refusal(f"{service}.{name}", metadata):
            context.abort(*refused)
        try:
            reply = self._channel.unary_unary(path)(request, timeout=10, metadata=_forwarded_metadata(metadata))
        except grpc_module().RpcError as error:
            context.abort(error.code(), error.details())
        if name == "Authenticate":
            token = etcd_protos().AuthenticateResponse.FromString(reply).token
            self._users[token] = etcd_protos().AuthenticateRequest.FromString(request).name
        return bytes(reply)

    def stream(self, path: str, requests: Iterator[bytes], context: Any) -> Iterator[bytes]:
        """Forward a stream until either side ends it."""
        call = self._channel.stream_stream(path)(
            requests, metadata=_forwarded_metadata(dict(context.invocation_metadata()))
        )
        context.add_callback(call.cancel)
        try:
            yield from call
        except grpc_module().RpcError as error:
            context.abort(error.code(), error.details())


def _forwarded_metadata(metadata: dict[str, str]) -> tuple[tuple[str, str], ...]:
    return tuple((key, value) for key, value in metadata.items() if key in ("token", "hasleader"))


class _Relay(grpc_module().GenericRpcHandler):  # type: ignore[misc]
    def __init__(self, guard: RestrictingProxy) -> None:
        self._guard = guard

    def service(self, details: Any) -> Any:
        path = details.method
        guard = self._guard
        if path.rpartition("/")[2] in _STREAMS:
            return grpc_module().stream_stream_rpc_method_handler(lambda r, c: guard.stream(path, r, c))
        return grpc_module().unary_unary_rpc_method_handler(lambda r, c: guard.unary(path, r, c))
