"""Build, install, use and purge the Debian package on a Debian without Python, and check that nothing remains.

Run `python -m tests.tools.package_check [--upgrade | --all]` on a display. It exits with 77 if it cannot run here.
--upgrade also installs the package over the previous release, which is built from the history. --all adds that, the
portable file and the .rpm, all compressed as for a release.
"""

import argparse
import json
import os
import shutil
import socket
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from nasclustergui import __version__
from tests.tools.parts import ROOT
from tests.tools.results import SKIPPED

OUTPUT = ROOT / "tests" / "output" / "package"
SUITE = "bookworm"  # Debian 12, the oldest supported release
PREVIOUS_COMMIT = "b60f2ad01"
PREVIOUS_VERSION = "1.1.0"
RELEASED_SETTINGS = ROOT / "tests" / "recorded" / "release_f3df4f8d" / "settings.toml"
TOOLS = ("mmdebstrap", "dpkg-deb", "objdump", "unshare")
USER = "nobody"
HOME = "/tmp/home"
PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
IGNORED_PATHS = ("/var/cache/", "/var/lib/apt/", "/var/log/")  # changed by Debian's own tools
LIBRARIES = r"find /usr/lib/nasclustergui \( -name '*.so' -o -name '*.so.*' \) -type f"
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
        environment["NAS_SMOKE_SECONDS"] = "600"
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

    def create_home(self) -> Path:
        """Create the unprivileged user's home directory, and return its path on this machine."""
        home = self.root / HOME[1:]
        home.mkdir()
        shutil.chown(home, USER)
        return home

    def install(self, file: Path) -> None:
        package = self.copy_in(file)
        self.run("apt-get", "install", "-y", "--no-install-recommends", package)
        self.run("rm", package)

    def purge(self) -> None:
        self.run("apt-get", "purge", "-y", "nasclustergui")
        self.run("apt-get", "autoremove", "--purge", "-y")

    def copy_in(self, file: Path) -> str:
        """Copy a file into the chroot and return its path there."""
        shutil.copy(file, self.root / "tmp")
        return f"/tmp/{file.name}"


@contextmanager
def silent_port() -> Iterator[int]:
    """Hold a loopback port without accepting connections."""
    with socket.socket() as silent:
        silent.bind(("127.0.0.1", 0))
        yield silent.getsockname()[1]


def check_debian_package(machine: Chroot, file: Path) -> None:
    before = machine.files()
    assert not [path for path in before if "/bin/python" in path]
    machine.install(file)
    output = machine.run("sh", "-c", f"{LIBRARIES} | LD_LIBRARY_PATH=/usr/lib/nasclustergui/_internal xargs ldd 2>&1")
    assert "not found" not in output, output
    check_usage(machine, "nasclustergui")
    machine.purge()
    assert not (left := machine.files() ^ before), left


def build_previous_release() -> Path:
    """Return the .deb of the previous release. It is built once, from a clone with the whole history."""
    checkout = ROOT / "build" / f"linux-{PREVIOUS_COMMIT}"
    if not (checkout / "complete").exists():
        shutil.rmtree(checkout, ignore_errors=True)
        subprocess.run(("git", "clone", "-q", "--shared", "--no-checkout", ROOT, checkout), check=True)
        subprocess.run(("git", "-C", checkout, "checkout", "-q", PREVIOUS_COMMIT), check=True)
        subprocess.run((checkout / "packaging" / "build", "linux", "--quick", "deb"), check=True)
        shutil.rmtree(checkout / "build")
        (checkout / "complete").touch()
    (package,) = checkout.glob("dist/*.deb")
    return package


def check_upgrade(machine: Chroot, previous: Path, file: Path, port: int) -> None:
    """Check that the new version reads and continues the profile, CA, settings and audit log of the previous one."""

    def app(*words: str) -> str:
        passphrase = "NASCLUSTERGUI_CA_PASSPHRASE=a long passphrase"
        return machine.run("env", passphrase, "nasclustergui", "--language", "en", *words, user=USER)

    def listings() -> list[object]:
        return [json.loads(app(noun, "list", "--json")) for noun in ("profile", "audit")]

    before = machine.files()
    machine.install(previous)
    home = machine.create_home()
    config = home / ".config" / "nasclustergui"
    (config / "clusters").mkdir(parents=True)
    (config / "clusters" / "x.toml").write_text(PROFILE.format(port=port))
    settings = RELEASED_SETTINGS.read_text().replace('last_cluster = "office.toml"\n', "")
    (config / "settings.toml").write_text(settings)
    machine.run("chown", "-R", USER, HOME)
    assert app("--version") == f"nasclustergui {PREVIOUS_VERSION}\n"
    app("--cluster", "x", "certificates", "create-ca", "--yes")  # a plan that needs no node
    listed = listings()
    assert all(listed), listed
    stored = {path: path.read_bytes() for path in home.rglob("*") if path.is_file()}

    machine.install(file)
    assert app("--version") == f"nasclustergui {__version__}\n"
    assert listings() == listed
    assert {path: path.read_bytes() for path in stored} == stored
    app("--cluster", "x", "certificates", "issue-workstation", "--yes")
    app("audit", "verify")
    audit_log = home / ".local" / "share" / "nasclustergui" / "audit.jsonl"
    assert audit_log.read_bytes().startswith(stored[audit_log])
    assert audit_log.read_bytes() != stored[audit_log]
    machine.run("nasclustergui", "--demo", "--smoke", "--shot", f"{HOME}/shot.png", user=USER)
    shutil.copy(home / "shot.png", OUTPUT / "upgraded.png")
    chosen = tomllib.loads(settings)
    del chosen["geometry"]  # The window saves its own.
    assert chosen.items() <= tomllib.loads((config / "settings.toml").read_text()).items()

    shutil.rmtree(home)
    machine.purge()
    assert not (left := machine.files() ^ before), left


def check_usage(machine: Chroot, program: str) -> None:
    """Use the application as an unprivileged user: CLI commands, some against an unreachable cluster, and the GUI."""
    home = machine.create_home()
    assert machine.run(program, "--version", user=USER) == f"nasclustergui {__version__}\n"
    assert "gluster" in machine.run(program, "--help", user=USER)
    with silent_port() as port:
        (home / "x.toml").write_text(PROFILE.format(port=port))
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
    machine.create_home()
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
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--upgrade", action="store_true")
    parser.add_argument("--all", action="store_true")
    options = parser.parse_args(words)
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
        subprocess.run((ROOT / "packaging/build", "linux", *(() if options.all else ("--quick", "deb"))), check=True)
        assert debian.wait() == 0
        machine = Chroot(root)
        check_debian_package(machine, newest("*.deb"))
        if options.upgrade or options.all:
            check_upgrade(machine, build_previous_release(), newest("*.deb"), stack.enter_context(silent_port()))
        if options.all:
            check_portable_file(machine, newest("*.run"))
            check_fedora_package(machine, newest("*.rpm"))
    print(f"Installed, used and removed. Pictures of the window: {OUTPUT.relative_to(ROOT)}.")
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
