"""A Windows workstation for tests: Wine 10 from Debian 13, in its own namespaces."""

import re
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import partial
from pathlib import Path
from tempfile import TemporaryFile

from tests.lab import roots
from tests.lab.shell import Completed, run
from tests.windows.build import ROOT, payload, pe

STUBS = Path(__file__).resolve().parent / "stubs"
PACKAGES = ("fonts-dejavu-core", "wine", "wine64")
USER = "Büro Süd"  # Windows allows spaces and umlauts, which then occur in all of the user's paths.
CHECKOUT = "Z:\\mnt"
LAUNCHER = "exit_status.exe"
TIMEOUT = 1800  # seconds; only a failing test waits this long
SHUTDOWN_TIMEOUT = 300
WITHOUT_ADD_ONS = "mscoree=;mshtml=;winemenubuilder.exe="
ENVIRONMENT = {
    "PATH": "/usr/sbin:/usr/bin:/sbin:/bin",
    "HOME": "/root",
    "USER": USER,
    "LANG": "C.UTF-8",
    "WINEPREFIX": "/root/wine",
    "WINEARCH": "win64",
    "WINEDEBUG": "-all",
    "WINEDLLOVERRIDES": f"ucrtbase,mscms=n;{WITHOUT_ADD_ONS}",
}
# The mounts are private. The shell is the namespace's first process, so all others end with it.
ENTER = """
root=$1 home=$2 checkout=$3
shift 3
mount --bind -o ro "$root" "$root"
mount -t proc proc "$root/proc"
mount --rbind /dev "$root/dev"
mount -t tmpfs tmpfs "$root/run"
mount -t tmpfs tmpfs "$root/tmp"
mount --mkdir --bind /tmp/.X11-unix "$root/tmp/.X11-unix"
mount --bind "$home" "$root/root"
mount --bind "$checkout" "$root/mnt"
ip link set lo up
exec chroot "$root" env -i "$@"
"""
# cmd keeps Wine's services running until its input is closed.
STAY = "wine cmd /k echo ready; wineserver -w"


class WineMachine:
    """A Wine prefix with one user. The checkout is at `CHECKOUT`.

    Attributes:
        drive: The host's directory that is drive C.
        home: The user's profile directory in it.
    """

    def __init__(self, folder: Path, display: str) -> None:
        self.folder = folder
        self.drive = folder / "wine" / "drive_c"
        self.home = self.drive / "users" / USER
        self._display = display
        self._first_process = ""

    @classmethod
    def create(cls, folder: Path, display: str) -> WineMachine:
        """Install a new prefix in an empty directory."""
        machine = cls(folder, display)
        with machine.running(WINEDLLOVERRIDES=WITHOUT_ADD_ONS):
            machine._install_stubs()
        launcher = machine.drive / "windows" / LAUNCHER
        run(payload.GCC, "-municode", "-o", str(launcher), str(STUBS / "exit_status.c"), timeout=TIMEOUT)
        return machine

    def clone(self, folder: Path) -> WineMachine:
        """Copy the stopped machine, which is much faster than creating another."""
        run("cp", "-a", "-T", str(self.folder), str(folder), timeout=TIMEOUT)
        return WineMachine(folder, self._display)

    @contextmanager
    def running(self, network: Path | None = None, **environment: str) -> Iterator[None]:
        """Start the machine in this network namespace, or without a network.

        At the end, wait for the programs that still run, such as an uninstaller, and for the registry to be saved.
        """
        join_network = ("nsenter", f"--net={network}") if network else ("unshare", "--net")
        isolate = ("unshare", "--mount", "--pid", "--fork", "--kill-child")
        enter = ("sh", "-ec", ENTER, "sh", _debian_root(), self.folder, ROOT, *self._settings(environment))
        argv = (*join_network, *isolate, *enter, "sh", "-c", STAY)
        pipes = {"stdin": subprocess.PIPE, "stdout": subprocess.PIPE}
        with subprocess.Popen(argv, **pipes, text=True, errors="replace") as process:
            try:
                assert any("ready" in line for line in process.stdout), "Wine did not start"
                self._first_process = Path(f"/proc/{process.pid}/task/{process.pid}/children").read_text().strip()
                yield
                process.stdin.close()
                with suppress(subprocess.TimeoutExpired):
                    process.wait(SHUTDOWN_TIMEOUT)
            finally:
                process.kill()

    def run(self, *argv: str | Path, status: int | None = 0, timeout: float = TIMEOUT, **environment: str) -> Completed:
        """Run a Windows program and check its exit status. Paths on drive C are converted, and line ends are kept."""
        words = [self.windows_path(word) if isinstance(word, Path) else word for word in argv]
        enter = ("nsenter", f"--target={self._first_process}", "--mount", "--pid", "--net", "--root", "--wd")
        command = (*enter, "env", "-i", "--chdir=/mnt", *self._settings(environment), "wine", LAUNCHER, *words)
        with TemporaryFile() as stdout, TemporaryFile() as stderr:  # Wine's own processes would keep pipes open.
            process = subprocess.run(command, stdin=subprocess.DEVNULL, stdout=stdout, stderr=stderr, timeout=timeout)
            stdout.seek(0)
            stderr.seek(0)
            texts = [file.read().decode(errors="replace") for file in (stdout, stderr)]
        result = Completed(words, process.returncode, *texts)
        assert status in (None, result.returncode), f"{words}:\n{result.stdout[-4000:]}\n{result.stderr[-4000:]}"
        return result

    def windows_path(self, path: Path) -> str:
        """Return the name that Windows programs use for a file on drive C or in the checkout."""
        if path.is_relative_to(self.drive):
            return "\\".join(("C:", *path.relative_to(self.drive).parts))
        return "\\".join((CHECKOUT, *path.relative_to(ROOT).parts))

    def files(self) -> set[str]:
        """Return all files and directories on drive C."""
        return {path.relative_to(self.drive).as_posix() for path in self.drive.rglob("*")}

    def registry(self) -> str:
        """Return the registry of the stopped machine as text."""
        return "".join(path.read_text("utf-8", "replace") for path in self.drive.parent.glob("*.reg"))

    def _settings(self, environment: dict[str, str]) -> list[str]:
        return [f"{name}={value}" for name, value in (ENVIRONMENT | {"DISPLAY": self._display} | environment).items()]

    def _install_stubs(self) -> None:
        """Provide the Windows functions that Qt and numpy need at startup and that Wine 10 lacks, and a safe exit."""
        system = self.drive / "windows" / "system32"
        gcc = (payload.GCC, "-O1", "-s", "-shared", "-static-libgcc", "-o")
        for name in ("icuuc", "mscms"):
            run(*gcc, str(system / f"{name}.dll"), str(STUBS / f"{name}.c"), timeout=TIMEOUT)
        wine_dll = next(_debian_root().glob("usr/lib/*/wine/x86_64-windows/ucrtbase.dll"))
        symbols = run(payload.GCC.replace("gcc", "nm"), str(wine_dll)).stdout
        missing = set(re.findall(r"__wine_stub_(\w+)", symbols))
        replaced = set(re.findall(r"\b(?:NUMBER|COMPLEX)\((c\w+)\)", (STUBS / "ucrtbase.c").read_text())) | {"cpow"}
        replaced = {name + kind for name in replaced for kind in ("", "f", "l")} & missing
        exports = [f"  {name} = wine_{name}" for name in replaced]
        exports.append("  _exit = wine_exit")
        forwarded = set(pe.read(wine_dll).exports) - missing - {"_exit"}
        exports += [f'  "{name}" = "ucrtwine.{name}"' for name in sorted(forwarded)]
        definition = self.folder / "ucrtbase.def"
        definition.write_text("\n".join(["LIBRARY ucrtbase.dll", "EXPORTS", *exports, ""]))
        library = self.folder / "ucrtbase.dll"
        sources = (STUBS / "ucrtbase.c", STUBS / "exit.c", definition)
        run(*gcc, str(library), *map(str, sources), "-lntdll", timeout=TIMEOUT)
        # Wine ignores this copy unless its "builtin" marker is removed.
        (system / "ucrtwine.dll").write_bytes(wine_dll.read_bytes().replace(b"Wine builtin DLL", b"Wine's own copy."))
        shutil.move(library, system / "ucrtbase.dll")


def _debian_root() -> Path:
    return roots.build_once(roots.cache_path("wine", PACKAGES), partial(roots.bootstrap, PACKAGES))
