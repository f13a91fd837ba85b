"""A single NAS to import from, with sample files, and a real client's view of a share."""

import os
import re
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from tests.lab import roots
from tests.lab.package_source import PackageSource
from tests.lab.roots import NodeOS
from tests.lab.services.shares import SMB_PASSWORD

# rclone is for the imports that earlier releases begin.
COPY_PROGRAMS = PackageSource(
    "copy-programs", ("acl", "rsync", "rclone"), debian13_packages=("python3-samba", "smbclient")
)
SCRIPTS = Path(__file__).parent / "scripts"
RENAMED = {
    b"caf\xe9.txt": "café.txt",
    b"a:b?.txt": "a_b_.txt",
    b"Readme": "Readme (2)",
    b"line\nbreak": "line_break",
    b"dot.": "dot_",
    b"aux.c": "aux_.c",
}
KEPT_NAMES = ("README", "#draft", "-n", " [a] $x 'q'", "Größe：1／2")
WINDOWS_ACLS = {
    "private": "ACL:bob:ALLOWED/OI|CI/FULL",
    "reading": "ACL:carol:ALLOWED/OI|CI/READ,ACL:Unix Group\\sales:ALLOWED/OI|CI/CHANGE",
    "denied": "ACL:bob:DENIED/OI|CI/0x00000116,ACL:Unix Group\\clerks:ALLOWED/OI|CI/FULL",
}
# The data drive of a Windows PC, with the generic rights that Samba would translate if a client set them
PC_DRIVE = (
    "O:BAG:SYD:PAI(A;;FA;;;BA)(A;OICIIO;GA;;;BA)(A;;FA;;;SY)(A;OICIIO;GA;;;SY)"
    "(A;;0x1301bf;;;AU)(A;OICIIO;SDGXGWGR;;;AU)(A;;0x1200a9;;;BU)(A;OICIIO;GXGR;;;BU)"
)
_STORE_ACLS = """
import os, sys
from samba import ndr
from samba.dcerpc import security, xattr
for path, text in zip(sys.argv[1::2], sys.argv[2::2]):
    attribute = xattr.NTACL()
    attribute.version = 1
    attribute.info = security.descriptor.from_sddl(text, security.dom_sid("S-1-5-21-1-2-3"))
    os.setxattr(path, "security.NTACL", ndr.ndr_pack(attribute))
"""
_ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin", "LANG": "C.UTF-8", "HOME": "/root"}
_SAMPLE_FILES = """
mkdir private reading denied posix links
for folder in private reading denied posix; do echo "$folder" >$folder/file; done
chown -R carol:sales posix; chmod 2750 posix; chmod 640 posix/file
echo linked >links/one; ln links/one two; ln -s one links/inside; ln -s /etc links/outside; mkfifo links/pipe
truncate -s 8M sparse; echo end >>sparse
echo orphan >orphan; chown 4242:4242 orphan; chmod 4700 orphan
touch -d '2019-05-06 07:08:09' posix/file links
"""


def unpacked(source: PackageSource, system: NodeOS) -> Path:
    """Return a folder with the files of these packages. The first call needs the host's network."""
    archives = source.ensure(system)

    def unpack(target: Path, lock: int) -> None:
        for name in ("bin", "lib"):
            (target / "usr" / name).mkdir(parents=True)
            (target / name).symlink_to(f"usr/{name}")
        for archive in archives.glob("*.deb"):
            script = 'dpkg-deb --fsys-tarfile "$0" | tar --extract --keep-directory-symlink --directory "$1"'
            roots.run_build(archive.stem, ["sh", "-c", script, str(archive), str(target)], lock)

    return roots.build_once(roots.cache_path(f"usr-of-{source.name}", (archives.name,)), unpack)


@dataclass(frozen=True)
class StandaloneNas:
    """It serves `files`, which is /srv/data/office there, as the share "office". alice is its administrator."""

    directory: Path
    address: str
    pid: int

    @property
    def files(self) -> Path:
        return self.directory / "data" / "office"

    @property
    def network(self) -> Path:
        return Path(f"/proc/{self.pid}/ns/net")

    def command(self, *argv: str) -> list[str]:
        variables = map("=".join, _ENVIRONMENT.items())
        namespaces = (f"--target={self.pid}", "--mount", "--net", f"--pid=/proc/{self.pid}/ns/pid_for_children")
        return ["nsenter", *namespaces, "env", "-i", "--chdir=/srv/data/office", *variables, *argv]

    def run(self, *argv: str) -> str:
        result = subprocess.run(self.command(*argv), capture_output=True, errors="replace", timeout=1800)
        assert result.returncode == 0, f"{argv}: {result.stdout}{result.stderr}"
        return result.stdout

    def sh(self, script: str) -> str:
        return self.run("sh", "-ec", script)

    def smbclient(self, share: str, commands: str, user: str = "alice") -> str:
        login = f"--user={user}%{SMB_PASSWORD}"
        return self.run("smbclient", share, "-s/dev/null", login, "--timeout=120", "-c", commands)

    @contextmanager
    def configured(self, *lines: str, section: str = "office") -> Iterator[None]:
        """Add these lines to smb.conf for a while."""
        self.run("sh", "-c", 'printf "%s\\n" "$@" >/etc/samba/test.conf', "sh", f"[{section}]", *lines)
        self.restart_samba()
        try:
            yield
        finally:
            self.sh(": >/etc/samba/test.conf")
            self.restart_samba()

    def restart_samba(self) -> None:
        self.run("restart-samba")

    def store_windows_acls(self, acls: Mapping[str, str]) -> None:
        """Give these paths descriptors in SDDL, exactly as they are."""
        texts = {path: text.replace(";FA;", ";0x1f01ff;") for path, text in acls.items()}  # Samba 4.17 misreads FA.
        self.run("python3", "-c", _STORE_ACLS, *(word for pair in texts.items() for word in pair))

    def add_sample_files(self) -> None:
        self.sh(_SAMPLE_FILES)
        (self.files / "names").mkdir()
        for name in (*RENAMED, *map(str.encode, KEPT_NAMES)):
            (self.files / "names" / os.fsdecode(name)).write_text(name.hex())
        share = f"//{self.address}/office"
        self.smbclient(share, "put /etc/debian_version tagged; put /etc/issue tagged:note; setmode tagged +h")
        for folder, acl in WINDOWS_ACLS.items():
            for path, entries in ((folder, acl), (f"{folder}\\file", acl.replace("OI|CI", "0"))):
                self.run("smbcacls", share, "-s/dev/null", f"--user=alice%{SMB_PASSWORD}", path, "--set", entries)

    def view_of_samples(self, address: str, name: str = "office") -> list[str]:
        """Return the contents, streams, attributes and times that a client of that server sees."""
        share = f"//{address}/{name}"
        contents = self.smbclient(share, "get tagged -; get tagged:note -; get two -; get private\\file -")
        tagged = self.smbclient(share, "allinfo tagged")
        others = self.smbclient(share, "allinfo posix\\file; allinfo links; allinfo sparse")
        details = re.findall(r"^(?:create_time|write_time|attributes|stream):.*", tagged, re.MULTILINE)
        return [contents, *details, *re.findall(r"^(?:write_time|stream):.*", others, re.MULTILINE)]

    def rights_in_samples(self, address: str, share: str = "office") -> dict[tuple[str, str], str]:
        order = {"private": "carol bob", "reading": "carol bob", "denied": "bob carol", "posix": "bob carol"}
        return self.rights_in(order, address, share)

    def rights_in(self, order: dict[str, str], address: str, share: str = "office") -> dict[tuple[str, str], str]:
        """Return the results of each folder's users trying every operation. This changes and deletes files."""
        script = str(SCRIPTS / "smb_operations.py")
        return {
            (folder, user): self.run("python3", "-I", script, address, share, folder, user, SMB_PASSWORD)
            for folder, users in order.items()
            for user in users.split()
        }

    @contextmanager
    def unplugged(self) -> Iterator[None]:
        self.run("ip", "address", "del", f"{self.address}/32", "dev", "lo")
        try:
            yield
        finally:
            self.run("ip", "address", "add", f"{self.address}/32", "dev", "lo")


@contextmanager
def running_nas(
    directory: Path,
    address: str,
    *,
    first_id: int,
    network: Path | None,
    system: NodeOS = NodeOS.HOST,
    packages: PackageSource = COPY_PROGRAMS,
) -> Iterator[StandaloneNas]:
    """Run it in that network namespace, or in a new one. carol, alice and bob get their IDs in this order."""
    (directory / "data" / "office").mkdir(parents=True)
    for name in ("key", "host_key"):
        subprocess.run(["ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", directory / name], check=True)
    (directory / "known_hosts").write_text(f"{address} {(directory / 'host_key.pub').read_text()}")
    (directory / "password").write_text(f"{SMB_PASSWORD}\n")
    argv = ["nsenter", f"--net={network}"] if network else ["unshare", "--net"]
    argv += ["unshare", "--mount-proc", "--pid", "--kill-child", "sh", str(SCRIPTS / "standalone_nas.sh")]
    argv += [str(directory), address, str(first_id), str(unpacked(packages, system)), SMB_PASSWORD]
    argv.append(str(roots.ensure_root(system)))
    with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.PIPE, env=_ENVIRONMENT) as process:
        assert process.stdout.readline() == b"ready\n"
        yield StandaloneNas(directory, address, process.pid)
