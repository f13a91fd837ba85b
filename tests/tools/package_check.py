"""Build, install, use and purge the Debian package on a Debian without Python, and check that nothing remains.

Run `python -m tests.tools.package_check [--all]` on a display. It exits with 77 if it cannot run here. --all also
checks the portable file and the .rpm, all compressed as for a release.
"""

from __future__ import annotations

import os
import shutil
import socket
import subprocess
import sys
import tempfile
from contextlib import ExitStack
from pathlib import Path

from tests.tools.runner import ROOT, SKIPPED

OUTPUT = ROOT / "tests" / "output" / "package"
SUITE = "bookworm"  # Debian 12, the oldest supported release
TOOLS = ("mmdebstrap", "dpkg-deb", "objdump", "unshare")
USER = "nobody"
HOME = "/tmp/home"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
IGNORED_PATHS = ("/var/cache/", "/var/lib/apt/", "/var/log/")  # changed by Debian's own tools
LIBRARIES = "find /usr/lib/nasclustergui -name '*.so*' -type f"
PROFILE = """
name = "x"
nodes = [{{ name = "a", host = "127.0.0.1" }}]
ssh = {{ port = {port} }}
etcd = {{ endpoints = ["http://127.0.0.1:{port}"] }}
"""


def obstacle() -> str:
    """Return why the check cannot run here, or ""."""
    if sys.platform != "linux" or os.geteuid() != 0:
        return "a Debian of its own needs root on Linux"
    missing = [tool for tool in TOOLS if not shutil.which(tool)]
    return f"these commands are missing: {', '.join(missing)}" if missing else ""


class Chroot:
    """A Debian chroot that shares this machine's network and display."""

    def __init__(self, root: Path) -> None:
        self.root = root

    def run(self, *words: str, user: str = "root", status: int = 0) -> str:
        """Run a command and return its output. Raises AssertionError for an unexpected exit status."""
        environment = {"HOME": HOME, "PATH": PATH, "LANG": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
        enter = 'mount -t proc proc "$1/proc" && shift && exec chroot "$@"'
        done = subprocess.run(
            ("unshare", "-mpf", "sh", "-c", enter, "sh", self.root, f"--userspec={user}", self.root, *words),
            env={**environment, "DISPLAY": os.environ["DISPLAY"]},
            capture_output=True,
            encoding="utf-8",
        )
        assert done.returncode == status, f"{' '.join(words)}: {done.returncode}\n{done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def files(self) -> set[str]:
        paths = (f"/{path.relative_to(self.root)}" for path in self.root.rglob("*"))
        return {path for path in paths if not path.startswith(IGNORED_PATHS)}

    def copy_in(self, file: Path) -> str:
        """Copy a file into the chroot and return its path there."""
        shutil.copy(file, self.root / "tmp")
        return f"/tmp/{file.name}"


def check_debian_package(machine: Chroot, file: Path) -> None:
    before = machine.files()
    assert not [path for path in before if "/bin/python" in path]
    package = machine.copy_in(file)
    machine.run("apt-get", "install", "-y", "--no-install-recommends", package)
    output = machine.run("sh", "-c", f"{LIBRARIES} | LD_LIBRARY_PATH=/usr/lib/nasclustergui/_internal xargs ldd 2>&1")
    assert "not found" not in output, output
    check_usage(machine, "nasclustergui")
    machine.run("apt-get", "purge", "-y", "nasclustergui")
    machine.run("apt-get", "autoremove", "--purge", "-y")
    machine.run("rm", package)
    assert not (left := machine.files() ^ before), left


def check_usage(machine: Chroot, program: str) -> None:
    """Use the application as an unprivileged user: CLI commands, some against an unreachable cluster, and the GUI."""
    home = machine.root / HOME[1:]
    home.mkdir()
    shutil.chown(home, USER)
    assert machine.run(program, "--version", user=USER).startswith("nasclustergui ")
    assert "gluster" in machine.run(program, "--help", user=USER)
    with socket.socket() as silent:  # holds the port without accepting connections
        silent.bind(("127.0.0.1", 0))
        (home / "x.toml").write_text(PROFILE.format(port=silent.getsockname()[1]))
        for words in ("etcd get /", "gluster volume list"):
            machine.run(program, "--cluster", f"{HOME}/x.toml", *words.split(), user=USER, status=3)
    machine.run(program, "--smoke", "--shot", f"{HOME}/shot.png", user=USER)
    shutil.copy(home / "shot.png", OUTPUT / f"{Path(program).name}.png")
    shutil.rmtree(home)


def check_portable_file(machine: Chroot, file: Path) -> None:
    """Check running the portable file in place, then installing and removing it as a user."""
    needs = subprocess.run(("dpkg-deb", "-f", newest("*.deb"), "Depends"), capture_output=True, text=True, check=True)
    machine.run("apt-get", "satisfy", "-y", "--no-install-recommends", needs.stdout.strip())
    program = machine.copy_in(file)
    before = machine.files()
    check_usage(machine, program)
    place = f"{HOME}/.local"
    (machine.root / HOME[1:]).mkdir()
    shutil.chown(machine.root / HOME[1:], USER)
    machine.run(program, "--install", user=USER)
    assert machine.run(f"{place}/bin/nasclustergui", "--version", user=USER).startswith("nasclustergui ")
    entry = (machine.root / place[1:] / "share/applications/org.nasclustergui.NasClusterGui.desktop").read_text()
    assert f'Exec="{place}/bin/nasclustergui" %f' in entry
    machine.run(program, "--uninstall", user=USER)
    assert not [path for path in (machine.root / HOME[1:]).rglob("*") if not path.is_dir()]
    shutil.rmtree(machine.root / HOME[1:])
    assert machine.files() == before


def check_fedora_package(machine: Chroot, file: Path) -> None:
    """Check the .rpm by unpacking it next to the Debian dependencies, since the chroot is not Fedora."""
    unpack = 'rpm2cpio "$1" | cpio -idmu --quiet -D "$2"'
    subprocess.run(("sh", "-c", unpack, "sh", file, machine.root), check=True)
    check_usage(machine, "nasclustergui")
    scripts = subprocess.run(("rpm", "-qp", "--scripts", file), capture_output=True, text=True, check=True).stdout
    assert not scripts, scripts


def newest(pattern: str) -> Path:
    return max((ROOT / "dist").glob(pattern), key=lambda path: path.stat().st_mtime)


def main(words: list[str]) -> int:
    if reason := obstacle():
        print(f"Skipped: {reason}.")
        return SKIPPED
    OUTPUT.mkdir(parents=True, exist_ok=True)
    with ExitStack() as stack:
        root = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix="nas-package-")), "root")
        how = ("--variant=apt", "--quiet", "--skip=cleanup/apt/lists", "--dpkgopt=force-unsafe-io")
        # runs while the package is built
        debian = stack.enter_context(subprocess.Popen(("mmdebstrap", *how, SUITE, root)))
        stack.callback(debian.terminate)
        subprocess.run((ROOT / "packaging/build", "linux", *(() if words else ("--quick", "deb"))), check=True)
        assert debian.wait() == 0
        machine = Chroot(root)
        check_debian_package(machine, newest("*.deb"))
        if words:
            check_portable_file(machine, newest("*.run"))
            check_fedora_package(machine, newest("*.rpm"))
    print(f"Installed, used and removed. Pictures of the window: {OUTPUT.relative_to(ROOT)}.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
