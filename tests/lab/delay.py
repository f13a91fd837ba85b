"""Delay the packets between the nodes in user space, since not every kernel has netem."""

import fcntl
import os
import select
import socket
import struct
import threading
import time
from collections import deque
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, contextmanager, suppress

from tests.lab.cluster import Lab
from tests.lab.netns import in_namespace
from tests.lab.paths import NETNS_DIR
from tests.lab.shell import run

DEVICE = "delay0"
# From linux/if_tun.h. With the virtio header and segmentation offload, one read moves up to 64 KiB.
TUNSETIFF = 0x400454CA
TUNSETOFFLOAD = 0x400454D0
TUN_WITH_VIRTIO_HEADER = 0x0001 | 0x1000 | 0x4000
CHECKSUM_AND_TSO4 = 0x01 | 0x02
DESTINATION = slice(26, 30)  # After the virtio header of 10 bytes
MAX_PACKET_BYTES = 1 << 17
IDLE_SECONDS = 0.1


def delayed_links(lab: Lab, round_trip_seconds: float) -> AbstractContextManager[None]:
    """Lengthen the round trip between the nodes' own addresses. The workstation and floating addresses keep theirs."""
    return delayed_addresses({lab.address(n): lab.paths.node_netns(n) for n in lab.spec.numbers}, round_trip_seconds)


@contextmanager
def delayed_addresses(namespaces: Mapping[str, str], round_trip_seconds: float) -> Iterator[None]:
    """Lengthen the round trip between these addresses, each with its network namespace, also for open connections.

    A thread of this process relays the packets.
    """
    with ExitStack() as stack:
        devices = {}
        for address, namespace in namespaces.items():
            device = _create_device(namespace)
            stack.callback(os.close, device)  # This also removes the device and its routes.
            devices[socket.inet_aton(address)] = device
        stopped = threading.Event()
        relay = threading.Thread(target=_relay, args=(devices, round_trip_seconds / 2, stopped))
        relay.start()
        stack.callback(relay.join)
        stack.callback(stopped.set)
        for address, namespace in namespaces.items():
            routes = (f"route add {other} dev {DEVICE} src {address}\n" for other in namespaces if other != address)
            run("ip", "-n", namespace, "-batch", "-", text=f"link set {DEVICE} up\n{''.join(routes)}")
        yield


def _create_device(namespace: str) -> int:
    with in_namespace(NETNS_DIR / namespace):
        device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", DEVICE.encode(), TUN_WITH_VIRTIO_HEADER))
    fcntl.ioctl(device, TUNSETOFFLOAD, CHECKSUM_AND_TSO4)
    return device


def _relay(devices: dict[bytes, int], delay: float, stopped: threading.Event) -> None:
    waiting: deque[tuple[float, int, bytes]] = deque()
    while not stopped.is_set():
        timeout = max(0.0, waiting[0][0] - time.monotonic()) if waiting else IDLE_SECONDS
        for source in select.select(devices.values(), (), (), timeout)[0]:
            packet = os.read(source, MAX_PACKET_BYTES)
            if target := devices.get(packet[DESTINATION]):
                waiting.append((time.monotonic() + delay, target, packet))
        while waiting and waiting[0][0] <= time.monotonic():
            _due, target, packet = waiting.popleft()
            with suppress(OSError):  # The target's device is not up yet.
                os.write(target, packet)
