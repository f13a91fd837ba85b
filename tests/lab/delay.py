"""Delay the packets between the nodes in user space, since not every kernel has netem."""

from __future__ import annotations

import fcntl
import os
import select
import socket
import struct
import threading
import time
from collections import deque
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager, suppress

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


@contextmanager
def delayed_links(lab: Lab, round_trip_seconds: float) -> Iterator[None]:
    """Lengthen the round trip between the nodes' own addresses, also for open connections.

    The workstation and floating addresses are not affected. A thread of this process relays the packets.
    """
    numbers = lab.spec.numbers
    with ExitStack() as stack:
        devices = {}
        for n in numbers:
            device = _create_device(lab, n)
            stack.callback(os.close, device)  # This also removes the device and its routes.
            devices[socket.inet_aton(lab.address(n))] = device
        stopped = threading.Event()
        relay = threading.Thread(target=_relay, args=(devices, round_trip_seconds / 2, stopped))
        relay.start()
        stack.callback(relay.join)
        stack.callback(stopped.set)
        for n in numbers:
            routes = (f"route add {lab.address(m)} dev {DEVICE} src {lab.address(n)}\n" for m in numbers if m != n)
            run("ip", "-n", lab.paths.node_netns(n), "-batch", "-", text=f"link set {DEVICE} up\n{''.join(routes)}")
        yield


def _create_device(lab: Lab, n: int) -> int:
    with in_namespace(NETNS_DIR / lab.paths.node_netns(n)):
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
