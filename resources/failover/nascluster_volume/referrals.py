"""Keep a volume's referrals equal to its shares while this node stands by, and empty otherwise."""

from __future__ import annotations

import re
import threading
import time
from pathlib import Path

from nascluster_node.commands import run_command

from nascluster_volume import referral_files
from nascluster_volume.context import Context, Interval
from nascluster_volume.status import log

_TICK_SECONDS = 0.5
_RETRY_SECONDS = 5
_REREAD_SECONDS = 300
_TOOL_SECONDS = 20
_SAMBA_PID_FILE = Path("/run/samba/smbd.pid")


class Referrals:
    """Samba's tools block while CTDB recovers, so a thread of its own runs them, and `withdraw` waits for none."""

    def __init__(self, context: Context) -> None:
        self._context = context
        self._file = referral_files.referral_file(context.volume.name)
        self._lock = threading.Lock()
        self._is_offered = False
        self._needs_reload = True  # The previous agent's file was emptied when it ended.
        self._referred: set[str] = set()
        self._sections: dict[str, str] = {}
        self._registry_file: Path | None = None
        self._registry_version: tuple[int, int] | None = None
        self._rereading = Interval(_REREAD_SECONDS)

    def start(self) -> None:
        threading.Thread(target=self._run, daemon=True).start()

    def offer(self) -> None:
        self._is_offered = True

    def withdraw(self) -> None:
        """Call this before mounting. Samba refuses a share that has a referral, also on the holder."""
        with self._lock:
            self._is_offered = False
            self._store({})

    def _run(self) -> None:
        last_error = ""
        while True:
            try:
                self.update()
            except OSError as error:
                if str(error) != last_error:
                    log(f"the referrals cannot be renewed: {error}")
                last_error = str(error)
                time.sleep(_RETRY_SECONDS)
            else:
                last_error = ""
                time.sleep(_TICK_SECONDS)

    def update(self) -> None:
        """Raises OSError. Referrals that cannot be renewed are withdrawn, since a share may have moved here."""
        try:
            referral_files.write_main_file()
            if self._is_offered:
                self._read_changed_registry()
        except OSError:
            self._registry_file = None
            self._registry_version = None
            self._sections = {}
            raise
        finally:
            self._publish()

    def _read_changed_registry(self) -> None:
        if self._registry_file is None:
            status = run_command("ctdb", "getdbstatus", "registry.tdb", timeout=_TOOL_SECONDS).text
            path = re.search(r"^path: (.+)", status, re.MULTILINE)
            if path is None:
                raise OSError("CTDB does not name the file of Samba's registry.")
            self._registry_file = Path(path[1])
        info = self._registry_file.stat()
        version = (info.st_ino, info.st_mtime_ns)  # TDB sets the time at the end of each transaction.
        if self._rereading.is_due() or version != self._registry_version:
            registry = run_command("net", "conf", "list", timeout=_TOOL_SECONDS).text
            self._sections = referral_files.referral_sections(registry, self._context.volume)
            self._registry_version = version

    def _publish(self) -> None:
        with self._lock:
            sections = self._sections if self._is_offered and not self._context.is_wanted else {}
            added = sections.keys() - self._referred
            self._store(sections)
            needs_reload = self._needs_reload
            self._needs_reload = False
        if needs_reload:  # The process of a client that is logged in would take minutes to notice.
            _tell_samba("reload-config")
        for share in sorted(added):
            if share in self._referred:  # A client that is left over from the volume's time here must ask again.
                _tell_samba("close-share", share)

    def _store(self, sections: dict[str, str]) -> None:
        if sections:
            has_changed = referral_files.write_if_changed(self._file, "".join(sections.values()))
        else:
            has_changed = referral_files.empty_file(self._file)
        self._needs_reload = self._needs_reload or has_changed
        self._referred = set(sections)


def _tell_samba(*message: str) -> None:
    if _SAMBA_PID_FILE.exists():
        run_command("smbcontrol", "--", "smbd", *message, check=False, timeout=_TOOL_SECONDS)
