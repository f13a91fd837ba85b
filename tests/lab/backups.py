"""Back up a lab's cluster, lose its systems, and restore it with the command line."""

import random
from pathlib import Path
from tempfile import mkdtemp

from tests.lab.cluster import Lab
from tests.lab.new_cluster import Workstation
from tests.lab.procs import wait_until
from tests.lab.services.shares import FLOATING_ADDRESSES
from tests.lab.smb_cluster import smbclient

PASSPHRASE = "the lab's backup passphrase"


def run_with_backup(workstation: Workstation, command: str, file: Path, *options: str, status: int = 0) -> str:
    """Run `cluster backup` or `cluster restore`, check its exit status and return its output."""
    passphrase = file.with_name("passphrase")
    passphrase.write_text(PASSPHRASE)
    result = workstation.run("cluster", command, str(file), f"--passphrase-file={passphrase}", "--yes", *options)
    output = result.stdout + result.stderr
    print(output)
    assert result.returncode == status, result.stderr[-3000:]
    assert "PRIVATE KEY" not in output
    return output


def reinstall_all(lab: Lab) -> list[str]:
    """Cut the power of all nodes and reinstall them. Return the options that accept their new host keys."""
    for n in lab.spec.numbers:
        lab.poweroff(n)
    for n in lab.spec.numbers:
        lab.reinstall(n)
    return [f"--trust={lab.host_key_fingerprint(n)}" for n in lab.spec.numbers]


def write_files(lab: Lab, prefix: str) -> dict[str, bytes]:
    folder = Path(mkdtemp(dir=lab.paths.root))
    generator = random.Random(prefix)
    files = {f"{prefix}-{number}": generator.randbytes(50_000) for number in range(10)}
    for name, content in files.items():
        (folder / name).write_bytes(content)
    _transfer(lab, f"lcd {folder}; prompt; mput *")
    return files


def read_files(lab: Lab) -> dict[str, bytes]:
    folder = Path(mkdtemp(dir=lab.paths.root))
    _transfer(lab, f"lcd {folder}; prompt; mget *")
    return {file.name: file.read_bytes() for file in folder.iterdir()}


def _transfer(lab: Lab, commands: str) -> None:
    """CTDB resets connections while it distributes the floating addresses."""
    assert wait_until(lambda: smbclient(lab, FLOATING_ADDRESSES[0], commands).returncode == 0, 120, pause=2)


class SavedCluster:
    """Backs up the lab's cluster, and restores a workstation from that."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        self.workstation = Workstation(lab, folder)
        self.file = folder / "lab.nasbackup"
        self.trust_options: list[str] = []
        run_with_backup(self.workstation, "backup", self.file, f"--cluster={lab.profile_path}")
        run_with_backup(self.workstation, "restore", self.file)

    def reinstall(self) -> None:
        self.trust_options = reinstall_all(self.workstation.lab)

    def restore(self, *options: str, status: int = 0) -> str:
        options = ("--nodes", *self.trust_options, *options)
        return run_with_backup(self.workstation, "restore", self.file, *options, status=status)
