"""Run `office_work` against a failover volume, and judge whether all that the server has confirmed is still there."""

import json
import sys
import tarfile
import time
from tempfile import NamedTemporaryFile

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import RECOVERY_SECONDS, Writer, holder
from tests.lab.office_work import ABSENT, FOLDER, REPETITIONS
from tests.lab.paths import LabError
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import VOLUME


class OfficeWorker(Writer):
    """`export` names an NFS export of the share's folder, to work through that."""

    def __init__(self, lab: Lab, share: str, *, volume: str = VOLUME, interval: float = 0.1, export: str = "") -> None:
        super().__init__(lab, share, flushes=False)
        self._path = f"/srv/failover/{volume}/{share}"
        self._volume = volume
        self._possible: dict[str, list[object]] = {}
        arguments = (self.address, export or share, self.folder, str(interval))
        self._argv = (sys.executable, "-m", "tests.lab.office_work", *arguments)
        lab.sh(holder(lab, volume), f"cd {self._path} && mkdir --mode=777 {self.folder} && sync .")

    def _record(self) -> None:
        """An operation that was not confirmed may or may not have happened."""
        effects: dict[str, object] = {}
        for line in self._process.stdout:
            if line == "confirmed\n":
                self._possible |= {fact: [value] for fact, value in effects.items()}
                self.acknowledged_at[json.dumps(effects)] = time.monotonic()
            else:
                effects = {fact.lstrip("/"): value for fact, value in json.loads(line).items()}
                for fact in effects.keys() & self._possible.keys():
                    self._possible[fact].append(effects[fact])

    def lost_files(self) -> list[str]:
        found = self._read_facts()
        facts = ((fact, values, found.get(fact, ABSENT)) for fact, values in self._possible.items())
        return [f"{fact}: {actual!r}, not {values}" for fact, values, actual in facts if actual not in values]

    def _read_facts(self) -> dict[str, object]:
        """smbclient reads the contents and times. Its archives have no rights, so the holder is asked for those."""
        facts: dict[str, object] = {}
        with NamedTemporaryFile() as copy:
            if not wait_until(lambda: self._run(f"tar c {copy.name} {self.folder}"), RECOVERY_SECONDS, pause=2):
                raise LabError(f"{self.folder} cannot be read from the share {self.share}")
            with tarfile.open(copy.name) as archive:
                for member in archive:
                    path = member.name.removeprefix("./")
                    facts[path] = FOLDER if member.isdir() else _repeated_word(archive.extractfile(member).read())
                    facts[f"{path} time"] = member.mtime
        script = f"cd {self._path} && find {self.folder} -type f -perm -o=w"
        open_files = self._lab.sh(holder(self._lab, self._volume), script).stdout.split()
        return facts | {f"{path} rights": True for path in open_files}


def _repeated_word(content: bytes) -> str:
    word = content[: len(content) // REPETITIONS]
    return word.decode(errors="replace") if word * REPETITIONS == content else f"{len(content)} other bytes"
