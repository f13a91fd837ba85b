"""The QEMU process and the disks of one guest."""

import json
import os
import re
import shutil
import socket
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from tests.lab import inside
from tests.lab.guests.image import ensure_image
from tests.lab.guests.initrd import write_initrd
from tests.lab.paths import PREFIX_LENGTH, LabError, NodePaths, link_name, node_address, node_name
from tests.lab.procs import Process, wait_gone, wait_until
from tests.lab.shell import clean_environment, run
from tests.lab.spec import Spec

ROOT_DISK = "vda"
BLANK_DISKS_MB = {"vdb": 64, "vdc": 64, "vdd": 2048}
MEMORY_MB = 768
HOLDER_MEMORY_MB = 2048
CPU_MODEL = "qemu64,+rdrand,+arat"  # without +arat, the timer tick of an idle guest costs 5 % of a core
DEBIAN13_CPU_MODEL = f"{CPU_MODEL},-cx16"  # QEMU 7.2 corrupts the flags after cmpxchg16b, and Linux 6.12 panics
READY_SECONDS = 600
# All processes of a guest share one thread of the host. This gives a pair about the CPU weight of a lab with Docker.
NICENESS = -6
SNAPSHOT = "saved"
KERNEL_OPTIONS = (
    "console=ttyS0 quiet reboot=t net.ifnames=0 tsc=reliable no_timer_check mitigations=off nokaslr nowatchdog "
    "cryptomgr.notests audit=0 apparmor=0 rcupdate.rcu_cpu_stall_suppress=1 "
    "norandmaps"  # with libraries at fixed addresses, QEMU reuses its translations of them
)


@dataclass(frozen=True)
class Guest:
    """Node `n` of a lab, as a virtual machine."""

    spec: Spec
    n: int

    @property
    def _paths(self) -> NodePaths:
        return self.spec.paths.node(self.n)

    @property
    def _disks(self) -> Path:
        return self._paths.root / "disks"

    @property
    def _initrd(self) -> Path:
        return self._paths.root / "initrd"

    @property
    def _memory_option(self) -> str:
        """Clearing new memory is slow under emulation, but an NFS 3 client depends on it. See docs/design/nfs.md."""
        is_client = self.spec.shares or self.spec.shares_installed
        return f"init_on_alloc={int(is_client)}"

    @property
    def _monitor(self) -> Path:
        return self._paths.root / "monitor"

    @property
    def _pid_file(self) -> Path:
        return self._paths.root / "qemu.pid"

    def create(self) -> None:
        """Create the initrd and the disks. The root disk stores only its differences from the image."""
        image = ensure_image(self.spec)
        self._disks.mkdir(parents=True)
        write_initrd(self.spec, self.n, image, self._initrd)
        create = ("qemu-img", "create", "-f", "qcow2")
        self._run(*create, "-F", "raw", "-b", str(image / "root.img"), str(self._disks / ROOT_DISK))
        for name, size_mb in BLANK_DISKS_MB.items():
            self._run(*create, str(self._disks / name), f"{size_mb}M")

    def process(self) -> Process | None:
        """Return the QEMU process, or None if the guest is off."""
        try:
            pid = int(self._pid_file.read_text())
            is_this_guest = bytes(self._pid_file) in Path(f"/proc/{pid}/cmdline").read_bytes()
        except OSError, ValueError:
            return None
        return Process.of(pid) if is_this_guest else None

    def switch_on(self, *options: str) -> None:
        """Start QEMU with further `options`. Use `wait_ready` to wait until the guest is up."""
        if self.process():
            raise LabError(f"{node_name(self.n)} is already on")
        self._run(*inside.hub_command(self.spec.paths, [*self._qemu_command(), *options]))
        autogroup = Path(f"/proc/{int(self._pid_file.read_text())}/autogroup")
        with suppress(OSError):  # where the kernel schedules by session, this counts instead of `nice`
            autogroup.write_text(str(NICENESS))

    def wait_ready(self) -> None:
        """Wait until the guest accepts logins and, if it has one, its glusterd is running."""
        probe = ("test", "-e", "/run/glusterd.socket") if self.spec.guest_gluster else ("true",)

        def is_ready() -> bool:
            if not self.process():
                raise LabError(f"{node_name(self.n)} exited during boot:\n{self._console()}")
            return inside.in_node(self.spec, self.n, *probe, check=False, timeout=READY_SECONDS).returncode == 0

        if not wait_until(is_ready, READY_SECONDS, pause=1):
            raise LabError(f"{node_name(self.n)} was not ready after {READY_SECONDS} s:\n{self._console()}")

    def switch_off(self) -> None:
        """Cut the power. Peers get no notice, and what the guest has not written to its disks is lost."""
        process = self.process()
        if process:
            process.kill()
            # The threads of QEMU, which hold its files, can outlive the main one.
            threads = Path(f"/proc/{process.pid}/task")
            if not wait_gone([process], 60) or not wait_until(lambda: _count_entries(threads) <= 1, 60):
                raise LabError(f"{node_name(self.n)} did not shut down")
        self.close_ssh()

    def close_ssh(self) -> None:
        """End the SSH connection that the lab's commands share."""
        run("ssh", "-F", "/dev/null", "-S", str(self._paths.ssh_control), "-O", "exit", "guest", check=False)

    def freeze(self) -> None:
        self._control("stop")

    def thaw(self) -> None:
        self._control("cont")

    def is_frozen(self) -> bool:
        return "paused" in self._query("info status")

    def resize_disk(self, device: str, size_mb: int) -> None:
        """Change the size of a disk such as /dev/vdb while the guest runs."""
        self._control(f"block_resize {Path(device).name} {size_mb}M")

    def save(self, name: str) -> None:
        """Save the memory and disks of the frozen guest."""
        self._control(f"savevm {SNAPSHOT}")
        shutil.copytree(self._disks, self._paths.root / f"saved-{name}", dirs_exist_ok=True)

    def restore(self, name: str) -> None:
        """Return to a saved state, and leave the guest frozen."""
        saved = self._paths.root / f"saved-{name}"
        if not saved.is_dir():
            raise LabError(f"{node_name(self.n)} has no saved state “{name}”")
        self.switch_off()
        shutil.rmtree(self._disks)
        shutil.copytree(saved, self._disks)
        self.switch_on("-S", "-loadvm", SNAPSHOT)

    def _qemu_command(self) -> list[str]:
        address = f"{node_address(self.n)}/{PREFIX_LENGTH}"
        argv = [
            "nice", f"--adjustment={NICENESS}",
            "qemu-system-x86_64", "-nodefaults", "-no-user-config", "-daemonize",
            "-machine", "microvm,pit=on,pic=on,rtc=on",
            "-accel", "tcg,tb-size=256",
            "-cpu", DEBIAN13_CPU_MODEL if self.spec.guest_holders else CPU_MODEL,
            "-m", str(HOLDER_MEMORY_MB if self.spec.guest_holders else MEMORY_MB),
            "-display", "none",
            "-serial", f"file:{self._paths.console}",
            "-qmp", f"unix:{self._monitor},server=on,wait=off",
            "-pidfile", str(self._pid_file),
            "-kernel", str(ensure_image(self.spec) / "vmlinuz"),
            "-initrd", str(self._initrd),
            "-append", f"{KERNEL_OPTIONS} {self._memory_option} {_clock_option()} LAB_ADDRESS={address}",
            "-netdev", f"tap,id=net,ifname={link_name(self.n)},script=no,downscript=no",
            "-device", f"virtio-net-device,netdev=net,mac=52:54:00:77:00:{self.n:02x}",
        ]  # fmt: skip
        for name in (ROOT_DISK, *BLANK_DISKS_MB):
            argv += ["-drive", f"id={name},file={self._disks / name},format=qcow2,if=none,cache=unsafe,discard=unmap"]
            argv += ["-device", f"virtio-blk-device,drive={name},serial=LAB-{self.n}-{name}"]
        return argv

    def _control(self, command: str) -> None:
        """Run a monitor command that prints nothing when it succeeds."""
        error = self._query(command)
        if error:
            raise LabError(f"QEMU refused “{command}” for {node_name(self.n)}: {error}")

    def _query(self, command: str) -> str:
        """Run a command of QEMU's monitor and return its output."""
        if not self.process():
            raise LabError(f"{node_name(self.n)} is off")
        request = {"execute": "human-monitor-command", "arguments": {"command-line": command}, "id": "request"}
        with socket.socket(socket.AF_UNIX) as monitor, monitor.makefile() as replies:
            monitor.settimeout(READY_SECONDS)
            monitor.connect(str(self._monitor))
            monitor.sendall((json.dumps({"execute": "qmp_capabilities"}) + json.dumps(request)).encode())
            for reply in map(json.loads, replies):
                if reply.get("id") == "request":
                    return str(reply.get("return", reply)).strip()
        raise LabError(f"{node_name(self.n)} exited during “{command}”")

    def _run(self, *argv: str) -> None:
        run(*argv, env=clean_environment(self.spec.name), timeout=READY_SECONDS)

    def _console(self) -> str:
        return self._paths.console.read_text(errors="replace")[-2000:]


def _count_entries(directory: Path) -> int:
    try:
        return len(os.listdir(directory))
    except OSError:
        return 0


def _clock_option() -> str:
    """Tell the kernel the speed of its time stamp counter, which is the host's. It can't measure it on a busy host."""
    speed = re.search(r"^bogomips\s*: ([\d.]+)", Path("/proc/cpuinfo").read_text(), re.MULTILINE)
    return f"tsc_early_khz={float(speed[1]) * 500:.0f}" if speed else ""  # BogoMIPS are twice the counter's MHz
