"""A whole machine: a guest that boots from its own disk with BIOS and GRUB, and has hot-pluggable SCSI disks."""

import os
import tempfile
import uuid
from pathlib import Path

from tests.lab import cgroups
from tests.lab.guests.machine import DEBIAN13_CPU_MODEL, Guest
from tests.lab.guests.server_image import PARTITION_OFFSET, ensure_server_image
from tests.lab.paths import HUB_ADDRESS, PREFIX_LENGTH, link_name, node_address, node_name
from tests.lab.services import bare, ssh
from tests.lab.system import RESOLV_CONF

SYSTEM_DISK = "SYSTEM"
DATA_DISK = "DATA1"
DATA_DISK_MB = 8192
MEMORY_MB = 1536
TRIGGER_DROP_IN = Path("/etc/systemd/system/systemd-udev-trigger.service.d/lab.conf")
# The events of all other devices would prolong every boot.
TRIGGER_ONLY_DISKS_AND_NETWORK = """\
[Service]
ExecStart=
ExecStart=udevadm trigger --action=add --subsystem-match=block --subsystem-match=virtio --subsystem-match=net
"""
MASKED_UNITS = (
    "cron.service", "dev-hugepages.mount", "dev-mqueue.mount", "grub-common.service", "modprobe@configfs.service",
    "modprobe@drm.service", "modprobe@efi_pstore.service", "sys-kernel-config.mount", "sys-kernel-debug.mount",
    "sys-kernel-tracing.mount", "systemd-binfmt.service", "systemd-udev-load-credentials.service",
    "xfs_scrub_all.timer",
)  # fmt: skip
GENERATORS = "/etc/systemd/system-generators"
MASKED_GENERATORS = (
    "debug", "getty", "gpt-auto", "hibernate-resume", "rc-local", "run", "ssh", "system-update", "sysv", "tpm2",
)  # fmt: skip
# As Debian's installer writes it.
INTERFACES = """\
auto lo
iface lo inet loopback

allow-hotplug enp0s2
iface enp0s2 inet static
    address {address}
"""


class Server(Guest):
    """Node `n` of a bare lab, as a whole machine. Its disks are raw images, named by their serial numbers."""

    @property
    def _shelf(self) -> Path:
        """Holds the disks that were pulled."""
        return self._paths.root / "shelf"

    def create(self) -> None:
        """Install the system, and plug in a blank data disk."""
        self._disks.mkdir(parents=True)
        self._shelf.mkdir()
        self.install_system()
        self.plug_disk(DATA_DISK)

    def install_system(self) -> None:
        """Overwrite the system disk of the machine, which must be off, with a fresh installation."""
        disk = self._disks / SYSTEM_DISK
        self._run("cp", "--sparse=always", str(ensure_server_image()), str(disk))
        with tempfile.TemporaryDirectory() as directory:
            commands = [f"mkdir {TRIGGER_DROP_IN.parent}", f"mkdir {GENERATORS}"]
            for index, (path, text) in enumerate(self._own_files().items()):
                source = Path(directory, str(index))
                source.write_text(text)
                source.chmod(0o600 if path.endswith("_key") else 0o644)
                commands += [f"rm {path}", f"write {source} {path}"]  # debugfs continues if there is nothing to remove
            commands += [f"symlink /etc/systemd/system/{unit} /dev/null" for unit in MASKED_UNITS]
            commands += [f"symlink {GENERATORS}/systemd-{name}-generator /dev/null" for name in MASKED_GENERATORS]
            script = Path(directory, "script")
            script.write_text("\n".join(commands) + "\n")
            self._run("debugfs", "-w", "-f", str(script), f"{disk}?offset={PARTITION_OFFSET}")

    def switch_on(self, *options: str) -> None:
        """Start QEMU in the lab's control groups. Outside, it would have a fraction of the bare nodes' CPU weight."""
        super().switch_on(*options)
        process_lists, _supervisor_lists = cgroups.make(self.spec.paths, self.n, containers=True)
        for process_list in process_lists.split():
            Path(process_list).write_text(self._pid_file.read_text())

    def plug_disk(self, serial: str) -> None:
        """Plug in the disk that was pulled with this serial number, or else a new blank one."""
        disk = self._disks / serial
        if (self._shelf / serial).exists():
            (self._shelf / serial).rename(disk)
        else:
            disk.touch(exist_ok=False)
            os.truncate(disk, DATA_DISK_MB << 20)
        if self.process():
            self._query(f"drive_add 0 {_drive_options(disk)}")  # If this fails, so does the next command.
            self._control(f"device_add {_device_options(disk)}")

    def pull_disk(self, serial: str) -> None:
        """Remove a disk without warning, and keep its contents."""
        if self.process():
            self._control(f"device_del {serial}")
        (self._disks / serial).rename(self._shelf / serial)

    def _own_files(self) -> dict[str, str]:
        """Return the files in which this machine differs from the image."""
        paths = self.spec.paths
        name = node_name(self.n)
        host_key = ssh.host_key(paths, self.n)
        return {
            "/etc/hostname": f"{name}\n",
            "/etc/hosts": f"127.0.0.1 localhost\n127.0.1.1 {name}\n",
            "/etc/machine-id": f"{uuid.uuid4().hex}\n",
            "/etc/resolv.conf": RESOLV_CONF,
            "/etc/network/interfaces": INTERFACES.format(address=f"{node_address(self.n)}/{PREFIX_LENGTH}"),
            "/etc/apt/sources.list": f"deb [trusted=yes] http://{HUB_ADDRESS}:{bare.PORT} ./\n",
            # apt keeps a kernel back if it recommends a package that the lab's repository lacks.
            "/etc/apt/apt.conf.d/lab": 'APT::Install-Recommends "false";\n',
            "/etc/ssh/sshd_config": ssh.SSHD_CONFIG.format(root_login="prohibit-password"),
            "/etc/ssh/ssh_host_ed25519_key": host_key.read_text(),
            "/etc/ssh/ssh_host_ed25519_key.pub": host_key.with_suffix(".pub").read_text(),
            str(TRIGGER_DROP_IN): TRIGGER_ONLY_DISKS_AND_NETWORK,
            "/root/.ssh/authorized_keys": paths.ssh_key.with_suffix(".pub").read_text(),
        }

    def _qemu_command(self) -> list[str]:
        argv = [
            "qemu-system-x86_64", "-nodefaults", "-no-user-config", "-daemonize",
            "-machine", "q35",
            "-accel", "tcg,tb-size=768",
            "-cpu", DEBIAN13_CPU_MODEL,
            "-m", str(MEMORY_MB),
            "-display", "none",
            "-device", "VGA,addr=1",
            "-serial", f"file:{self._paths.console}",
            "-qmp", f"unix:{self._monitor},server=on,wait=off",
            "-pidfile", str(self._pid_file),
            "-netdev", f"tap,id=net,ifname={link_name(self.n)},script=no,downscript=no",
            "-device", f"virtio-net-pci,netdev=net,addr=2,romfile=,mac=52:54:00:77:00:{self.n:02x}",
            "-device", "virtio-scsi-pci,id=scsi,addr=3",
        ]  # fmt: skip
        for disk in sorted(self._disks.iterdir()):
            argv += ["-drive", _drive_options(disk), "-device", _device_options(disk)]
        return argv


def _drive_options(disk: Path) -> str:
    return f"if=none,id=drive-{disk.name},file={disk},format=raw,cache=unsafe,discard=unmap"


def _device_options(disk: Path) -> str:
    options = f"scsi-hd,bus=scsi.0,id={disk.name},drive=drive-{disk.name},serial={disk.name}"
    return f"{options},bootindex=1" if disk.name == SYSTEM_DISK else options
