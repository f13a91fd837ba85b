"""The files and commands with which a client mounts a file system."""

import shlex
from dataclasses import dataclass

from nasclustergui.core.command import Secret
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.text import printable
from nasclustergui.machines.service_catalog import CEPH_MONITOR_PORTS
from nasclustergui.subsystems.ceph.cephfs.model import CephFsKey
from nasclustergui.subsystems.ceph.model import CephState, Monitor

_DEFAULT_MONITOR_PORTS = frozenset(CEPH_MONITOR_PORTS)


@dataclass(frozen=True)
class MountInstructions:
    """How to mount one directory. Nothing in it is secret: both clients find the keyring by its name.

    Attributes:
        warning: Why the mount will fail, if that is known.
    """

    location: str
    mount_point: str
    configuration: str
    keyring_path: str
    kernel_command: str
    fstab_line: str
    fuse_command: str
    warning: str = ""


def mount_instructions(state: CephState, key: CephFsKey) -> list[MountInstructions]:
    """Return the instructions for each directory that the key grants."""
    monitors = ",".join(map(_monitor_address, state.monitors))
    instructions = []
    for access in key.access:
        for name in [access.file_system] if access.file_system else [each.name for each in state.file_systems]:
            mount_point = f"/mnt/{access.path.rpartition('/')[2] or name}"
            options = f"name={key.client_id},fs={name}"
            fuse = ["ceph-fuse", "--id", key.client_id, "--client_fs", name, "-r", access.path, mount_point]
            if not access.is_writable:
                options += ",ro"
                fuse += ["-o", "ro"]
            fstab_fields = (f":{access.path}", mount_point, "ceph", f"{options},_netdev,nofail", "0", "0")
            instructions.append(
                MountInstructions(
                    location=f"{name}:{access.path}",
                    mount_point=mount_point,
                    configuration=f"[global]\nfsid = {state.fsid}\nmon_host = {monitors}\n",
                    keyring_path=f"/etc/ceph/ceph.{key.entity}.keyring",
                    kernel_command=shlex.join(("mount", "-t", "ceph", f":{access.path}", mount_point, "-o", options)),
                    fstab_line=" ".join(field.replace(" ", r"\040") for field in fstab_fields),
                    fuse_command=shlex.join(fuse),
                    warning=_missing_directory_warning(state, name, access.path),
                )
            )
    return instructions


def client_requirements(state: CephState) -> str:
    text = _("The client needs the package ceph-common or ceph-fuse, these two files and an empty mount point.")
    if not state.has_release_since(19):
        return text
    new_keys = _("A key that starts with “Ag” (aes256k) needs Ceph 19.2.6 or 20.2.4, and Linux 7.0 for a kernel mount.")
    return join_sentences(text, new_keys)


def _missing_directory_warning(state: CephState, file_system: str, path: str) -> str:
    contents = state.cephfs.contents_of(file_system)
    if contents is None or not contents.lacks_directory(path):
        return ""
    text = _("{location} does not exist. Create the directory before you mount it.")
    return text.format(location=printable(f"{file_system}:{path}"))


def _monitor_address(monitor: Monitor) -> str:
    host = f"[{monitor.address}]" if ":" in monitor.address else monitor.address
    ports = [listener.port for listener in monitor.listeners]
    return host if _DEFAULT_MONITOR_PORTS.issuperset(ports) else ",".join(f"{host}:{port}" for port in ports)


def keyring_text(entity: str, secret: Secret) -> str:
    """Return the keyring file, with the secret in plain text."""
    return f"[{entity}]\nkey = {secret.reveal()}\n"
