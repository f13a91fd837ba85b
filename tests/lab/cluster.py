"""The lab for tests and scripts: ``with Lab.up(nodes=3) as lab: lab.exec(1, "gluster", "pool", "list")``."""

import json
import os
import re
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from types import TracebackType
from typing import Any

from tests.lab import cleanup, disks, freezing, inside, locking, network, node, profile, reinstall, roots, services
from tests.lab.guests.image import ensure_image
from tests.lab.guests.machine import Guest
from tests.lab.guests.server import Server
from tests.lab.guests.server_image import ensure_server_image
from tests.lab.paths import LabError, LabPaths, default_name, node_address, node_name
from tests.lab.procs import Process, wait_until
from tests.lab.program import PROGRAM, Program
from tests.lab.services.ssh import host_key_fingerprint, replace_host_key
from tests.lab.shell import Completed, clean_environment, failure, run
from tests.lab.spec import Spec

START_THREADS = 8
LOCKED = "Another transaction is in progress"
LOCK_TRIES = 20
# only a single gluster command is safe to retry
SINGLE_GLUSTER_COMMAND = re.compile(r"gluster .*|sh -c gluster [^;&|\n]*", re.DOTALL)


@dataclass(frozen=True)
class NodeStatus:
    """The status of a node as seen from the host."""

    n: int
    name: str
    address: str
    on: bool
    plugged: bool
    frozen: bool
    pid: int


class Lab:
    """A running lab."""

    def __init__(self, spec: Spec) -> None:
        self.spec = spec
        self.timings: dict[str, float] = {}
        guest_type = Server if spec.whole_machine else Guest
        self.guests = {n: guest_type(spec, n) for n in spec.guest_numbers}
        self._program = Program(spec.paths)

    @classmethod
    def open(cls, name: str | None = None) -> Lab:
        """Return the running lab with this name."""
        spec = Spec.load(name or default_name())
        _check_root()
        return cls(spec)

    @classmethod
    def up(cls, nodes: int = 4, name: str | None = None, **options: Any) -> Lab:
        """Start a lab and wait until its services are ready. `options` are further fields of `Spec`."""
        lab = cls(Spec(name or default_name(), nodes, **options))
        _check_root()
        services.check_installed(lab.spec)
        roots.ensure_root(lab.spec.system)
        if lab.spec.whole_machine:
            ensure_server_image()
        elif lab.guests:
            ensure_image(lab.spec)
        with locking.locked(lab.paths):
            left = cleanup.leftovers(lab.paths)
            if left:
                raise LabError(f"lab “{lab.name}” is running or was not cleaned up ({left[0]}): take it down first")
            try:
                lab._start()
            except BaseException:
                cleanup.remove(lab.paths)
                raise
        return lab

    def _start(self) -> None:
        spec = self.spec
        running = services.of_lab(self.spec)
        self.paths.root.mkdir(mode=0o755)
        spec.save()
        with self._timed("network"):
            network.build(spec)
        with self._timed("keys"):
            for service in running:
                service.prepare(spec)
        with self._timed("files"):
            self._write_files()
        with self._timed("boot"):
            for guest in self.guests.values():
                guest.create()
                guest.switch_on()
            for n in spec.numbers:
                node.switch_on(spec, n)
            for n in spec.numbers:
                node.wait_ready(spec, n, services.of_node(spec, n))
        for service in running:
            with self._timed(type(service).__name__.lower()):
                service.form_cluster(spec)
        for n, guest in self.guests.items():
            with self._timed(node_name(n)):
                guest.wait_ready()

    def _write_files(self) -> None:
        if self.spec.disks:
            disks.make_template(self.spec)
        with ThreadPoolExecutor(START_THREADS) as pool:
            list(pool.map(lambda n: node.write_files(self.spec, n, services.of_node(self.spec, n)), self.spec.numbers))
        self.paths.credentials.write_text(json.dumps(self.spec.credentials(), indent=1) + "\n")
        self.profile_path.write_text(profile.text(self.spec))

    @contextmanager
    def _timed(self, phase: str) -> Iterator[None]:
        started_at = time.monotonic()
        yield
        self.timings[phase] = round(time.monotonic() - started_at, 2)

    def down(self) -> None:
        """Tear down the lab."""
        take_down(self.name)

    def __enter__(self) -> Lab:
        return self

    def __exit__(self, kind: type[BaseException] | None, e: BaseException | None, trace: TracebackType | None) -> None:
        self.down()

    @property
    def name(self) -> str:
        return self.spec.name

    @property
    def paths(self) -> LabPaths:
        return self.spec.paths

    @property
    def profile_path(self) -> Path:
        """The cluster profile for the application."""
        return self.paths.profile

    @property
    def credentials(self) -> dict[str, dict[str, str]]:
        """The passwords by user name, for "ssh" and, if authentication is enabled, "etcd"."""
        return self.spec.credentials()

    @property
    def ssh_key(self) -> Path:
        """The private key for root and admin on every node."""
        return self.paths.ssh_key

    def address(self, n: int) -> str:
        """Return the IPv4 address of node `n`."""
        changed = self.paths.node(self.spec.check_node(n)).changed_address
        return changed.read_text() if changed.exists() else node_address(n)

    def change_address(self, n: int, address: str) -> None:
        """Give node `n` another address in the lab's network for good. Its services and the profile are not told."""
        if n in self.guests:
            raise LabError("the address of a guest cannot be changed")
        network.set_address(self.paths, self.spec.check_node(n), address)
        self.paths.node(n).changed_address.write_text(address)
        # The first match counts.
        entry = f"Host {node_name(n)}\n  HostName {address}\n  HostKeyAlias {node_name(n)}\nHost *\n"
        self.paths.ssh_config.write_text(entry + self.paths.ssh_config.read_text())

    def exec(self, n: int, *argv: str, check: bool = True, text: str | None = None, timeout: float = 60) -> Completed:
        """Run a command inside node `n`, without SSH. With `check`, raise LabError if it fails.

        A gluster command is retried while another client, such as the application, holds the lock.
        """
        can_retry = SINGLE_GLUSTER_COMMAND.fullmatch(" ".join(argv))
        for _busy in range(LOCK_TRIES):
            result = inside.in_node(self.spec, n, *argv, check=False, text=text, timeout=timeout)
            if not (can_retry and result.returncode and LOCKED in result.stdout + result.stderr):
                break
            time.sleep(0.5)
        if check and result.returncode:
            raise failure(argv, result)
        return result

    def sh(self, n: int, script: str, check: bool = True, timeout: float = 60) -> Completed:
        """Run a shell script inside node `n`."""
        return self.exec(n, "sh", "-c", script, check=check, timeout=timeout)

    def hub(self, *argv: str, check: bool = True, text: str | None = None, timeout: float = 60) -> Completed:
        """Run a command on the workstation, with this process's environment."""
        if argv[:3] == PROGRAM and text is None:
            result = self._program.run(argv[3:], timeout)
            if check and result.returncode:
                raise failure(argv, result)
            return result
        return run(*inside.hub_command(self.paths, argv), check=check, text=text, timeout=timeout)

    def ssh(self, n: int, *argv: str, check: bool = True, timeout: float = 60) -> Completed:
        """Run a command on node `n` over SSH, as root."""
        command = inside.ssh_command(self.spec, n, argv)
        return run(*command, check=check, timeout=timeout, env=clean_environment())

    def add_disk(self, n: int, size_mb: int | None = None) -> str:
        """Plug a blank disk into node `n` and return its path, such as /dev/sdb."""
        return disks.add_blank(self.spec, self.spec.check_node(n), size_mb or self.spec.disk_mb)

    def remove_disk(self, n: int, device: str) -> None:
        """Pull a disk such as /dev/sdb out of node `n`."""
        disks.remove(self.spec, self.spec.check_node(n), Path(device).name)

    def swap_disk(self, n: int, device: str) -> None:
        """Replace a disk by a blank one with the same path and size, but another serial number."""
        name = Path(device).name
        size_mb = disks.remove(self.spec, self.spec.check_node(n), name)
        disks.add_blank(self.spec, n, size_mb, name)

    def move_disks(self, source: int, target: int) -> list[str]:
        """Switch node `source` off, move all its data disks into node `target`, and return their new paths."""
        self.poweroff(source)
        devices = disks.move_all(self.spec, source, self.spec.check_node(target))
        self.exec(target, "udevadm", "settle")
        return devices

    def reinstall(self, n: int) -> None:
        """Boot node `n` with a fresh system and a new host key. Its data disks are intact, but not mounted."""
        guest = self.guests.get(n)
        if guest and not isinstance(guest, Server):
            raise LabError("a guest cannot be reinstalled")
        self.poweroff(n)
        if guest:
            replace_host_key(self.paths, n)
            guest.install_system()
        else:
            reinstall.replace_system(self.spec, n)
        self.poweron(n)
        self.exec(n, "udevadm", "settle")

    def host_key_fingerprint(self, n: int) -> str:
        """Return the SHA256 fingerprint of the current host key of node `n`."""
        return host_key_fingerprint(self.paths, n)

    def fake_clock(self, n: int, seconds: int) -> None:
        """Shift the time for programs that start on bare node `n` from now on, except Go programs. 0 ends this."""
        if not self.spec.bare:
            raise LabError("only bare nodes have libfaketime")
        self.exec(n, "rm", "-f", "/etc/ld.so.preload")
        if seconds:
            self.exec(n, "tee", "/etc/faketimerc", text=f"{seconds:+d}\n")
            self.sh(n, "echo /usr/lib/*/faketime/libfaketime.so.1 > /etc/ld.so.preload")

    def poweroff(self, n: int) -> None:
        """Cut the power of node `n`."""
        if n in self.guests:
            self.guests[n].switch_off()
        else:
            node.switch_off(self.spec, self.spec.check_node(n))

    def poweron(self, n: int, wait: bool = True) -> None:
        """Boot node `n`. With `wait`, return only when its services are ready."""
        if n in self.guests:
            self.guests[n].switch_on()
            if wait:
                self.guests[n].wait_ready()
            return
        node.switch_on(self.spec, self.spec.check_node(n))
        if wait:
            node.wait_ready(self.spec, n, services.of_node(self.spec, n))

    def unplug(self, n: int) -> None:
        """Unplug the network cable of node `n`. It stays unplugged across reboots."""
        self.paths.node(self.spec.check_node(n)).unplugged.touch()
        network.set_link(self.paths, n, up=False)

    def plug(self, n: int) -> None:
        """Plug the network cable of node `n` back in."""
        self.paths.node(self.spec.check_node(n)).unplugged.unlink(missing_ok=True)
        if n in self.guests or node.supervisor(self.paths, n):
            network.set_link(self.paths, n, up=True)

    @contextmanager
    def partitioned(self, *numbers: int) -> Iterator[None]:
        """Cut these nodes off from each other, but not from the workstation, for the duration of the block."""
        for n in numbers:
            network.set_isolated(self.paths, self.spec.check_node(n), isolated=True)
        try:
            yield
        finally:
            for n in numbers:
                network.set_isolated(self.paths, n, isolated=False)

    def save_guests(self, name: str = "default") -> None:
        """Save the memory and disks of all guests at the same moment, so that their connections survive a restore."""
        for guest in self.guests.values():
            guest.close_ssh()
        for guest in self.guests.values():
            guest.freeze()
        for guest in self.guests.values():
            guest.save(name)
        self._resume_guests()

    def restore_guests(self, name: str = "default") -> None:
        """Return all guests to a saved state, powered on and plugged in. Open SSH connections to them break."""
        for n, guest in self.guests.items():
            guest.restore(name)
            self.plug(n)
        self._resume_guests()

    def _resume_guests(self) -> None:
        for guest in self.guests.values():
            guest.thaw()
        for n, guest in self.guests.items():
            guest.wait_ready()
            self.exec(n, "date", f"--set=@{time.time():.3f}")  # its clock stood still

    @contextmanager
    def disconnected(self) -> Iterator[None]:
        """Disconnect the workstation from the network for the duration of the block."""
        network.set_workstation(self.paths, connected=False)
        try:
            yield
        finally:
            network.set_workstation(self.paths, connected=True)

    def freeze(self, n: int) -> None:
        """Suspend all processes of node `n`."""
        if n in self.guests:
            self.guests[n].freeze()
        else:
            freezing.freeze(self.paths, n, self._init(n))

    def thaw(self, n: int) -> None:
        """Resume the processes of node `n`."""
        if n in self.guests:
            self.guests[n].thaw()
        else:
            freezing.thaw(self.paths, n, self._init(n))

    def _init(self, n: int) -> Process:
        init = node.init_process(self.paths, self.spec.check_node(n))
        if init is None:
            raise LabError(f"{node_name(n)} is off")
        return init

    def wait_healthy(self, seconds: float = 60) -> None:
        """Wait until etcd responds everywhere and all GlusterFS peers are connected. Raises LabError on timeout."""
        for service in services.of_lab(self.spec):
            if not wait_until(partial(service.healthy, self.spec), seconds, pause=0.05):
                raise LabError(f"{type(service).__name__} is not healthy after {seconds:g} s")

    def status(self) -> list[NodeStatus]:
        """Return the status of each node."""
        return [self._status(n) for n in self.spec.all_numbers]

    def _status(self, n: int) -> NodeStatus:
        guest = self.guests.get(n)
        init = guest.process() if guest else node.init_process(self.paths, n)
        return NodeStatus(
            n=n,
            name=node_name(n),
            address=self.address(n),
            on=init is not None,
            plugged=not self.paths.node(n).unplugged.exists(),
            frozen=init is not None and (guest.is_frozen() if guest else freezing.is_frozen(self.paths, n, init)),
            pid=init.pid if init else 0,
        )


def take_down(name: str | None = None) -> None:
    """Tear down whatever exists of the lab. It is not an error if nothing does."""
    paths = LabPaths(name or default_name())
    _check_root()
    with locking.locked(paths):
        cleanup.remove(paths)


def _check_root() -> None:
    if os.geteuid() != 0:
        raise LabError("the lab needs root: it creates namespaces, mounts and network devices")
