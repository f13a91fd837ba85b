"""Lazy imports of gRPC and etcd's generated messages, which take over 100 ms to load."""

import os
from collections.abc import Mapping
from functools import cache
from typing import Any

IDLE_WAKEUP_SECONDS = 2.0


@cache
def grpc_module() -> Any:
    """Import grpc, after keeping its C core from logging to stderr."""
    os.environ.setdefault("GRPC_VERBOSITY", "NONE")
    import grpc as module

    # gRPC wakes each waiting thread ten times a second, only so that the main thread can handle signals. Watches wait
    # all day in threads of their own, and replies and cancellation wake them at once.
    vars(module)["_common"].MAXIMUM_WAIT_TIMEOUT = IDLE_WAKEUP_SECONDS
    return module


@cache
def etcd_protos() -> Any:
    """Import etcd's message classes and service stubs from `etcd3`."""
    grpc_module()
    from etcd3 import etcdrpc

    return etcdrpc


@cache
def extra_unary_methods() -> Mapping[str, tuple[Any, Any]]:
    """Return the request and reply classes of the methods that the generated stubs lack, by "Service.Method".

    MemberPromote (etcd 3.4) has the same wire format as MemberRemove. LeaseLeases (3.3) takes an empty request and
    returns a header and, in field 2, messages with a lease ID in field 1, just as AlarmResponse does with member IDs.
    """
    classes = etcd_protos()
    return {
        "Cluster.MemberPromote": (classes.MemberRemoveRequest, classes.MemberRemoveResponse),
        "Lease.LeaseLeases": (classes.StatusRequest, classes.AlarmResponse),
    }


def create_unary_stub(channel: Any, method: str) -> Any:
    """Create the stub for one of `extra_unary_methods`, such as "Cluster.MemberPromote"."""
    request, reply = extra_unary_methods()[method]
    path = f"/etcdserverpb.{method.replace('.', '/')}"
    return channel.unary_unary(path, request.SerializeToString, reply.FromString)


def with_unknown_bool_field(message: Any, number: int) -> Any:
    """Set a boolean field that the generated class does not know, by appending its tag and the varint 1."""
    return type(message).FromString(message.SerializeToString() + bytes([number << 3, 1]))


def unknown_fields(message: Any) -> list[tuple[int, Any]]:
    """Return (number, value) for the fields that the server sent but the generated classes do not know.

    The stubs predate etcd 3.4, so `errors`, `dbSizeInUse` and `isLearner` arrive this way.
    """
    from google.protobuf.unknown_fields import UnknownFieldSet

    fields: Any = UnknownFieldSet(message)  # typeshed does not declare it as iterable.
    return [(int(field.field_number), field.data) for field in fields]
