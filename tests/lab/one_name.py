"""Three failover volumes with addresses of their own, and clients that know only the server's name."""

import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

from tests.lab.cluster import Lab
from tests.lab.failover_cluster import RECOVERY_SECONDS, agent_logs, holder, unblock_mounts
from tests.lab.inside import hub_command
from tests.lab.procs import wait_until
from tests.lab.services.failover_volume import ADDRESS, VOLUME
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER
from tests.lab.smb_cluster import run_app

NAME = "nas"
ADDRESSES = {VOLUME: ADDRESS, "second": "10.77.0.211", "third": "10.77.0.212"}
LOGIN = f"--user={SMB_USER}%{SMB_PASSWORD}"
_ONE_GUID = "--option=libsmb:client_guid=0f1e2d3c-4b5a-6978-8796-a5b4c3d2e1f0"


def create_further_volumes(lab: Lab) -> None:
    for volume, address in ADDRESSES.items():
        if volume != VOLUME:
            run_app(lab, "failover-volume", "create", volume, "--size=1GB", f"--address={address}", "--yes")


def holders(lab: Lab) -> dict[str, int]:
    return {volume: holder(lab, volume, address) for volume, address in ADDRESSES.items()}


def assert_spread(lab: Lab) -> None:
    assert wait_until(lambda: len(set(holders(lab).values())) == len(ADDRESSES), 120, pause=2), holders(lab)


def by_name(lab: Lab, address: str, share: str, commands: str) -> str:
    """Run smbclient as if the name had resolved to this address."""
    argv = ("smbclient", f"//{NAME}/{share}", f"--ip-address={address}", LOGIN, f"--command={commands}")
    result = lab.hub("timeout", "30", *argv, check=False)
    return result.stdout + result.stderr


def label_share(lab: Lab, address: str, share: str) -> None:
    """Write the file by which `assert_all_open` knows the share."""
    label = lab.paths.root / "label"
    label.write_text(f"This is {share}.")
    assert wait_until(lambda: "putting file" in by_name(lab, address, share, f'put "{label}" label'), 60, pause=1)


def assert_all_open(lab: Lab, shares: Iterable[str], addresses: Iterable[str]) -> None:
    """Wait until each share opens by the name at each address, all in one round."""
    pairs = [(address, share) for share in shares for address in addresses]
    failures: dict[tuple[str, str], str] = {}

    def do_all_open() -> bool:
        failures.clear()
        for address, share in pairs:
            output = by_name(lab, address, share, "get label -")
            if f"This is {share}." not in output:
                failures[address, share] = output
                unblock_mounts(lab)
                return False
        return True

    assert wait_until(do_all_open, RECOVERY_SECONDS / 2, pause=2), (failures, agent_logs(lab))


class WindowsLikeClient:
    """Uses one GUID for all its connections, so Samba hands them to the process of the first one.

    When one of them is closed, Samba ends the others on that node too, since their addresses are floating ones.
    """

    def __init__(self, lab: Lab) -> None:
        self._lab = lab

    def _argv(self, address: str, share: str) -> list[str]:
        return ["smbclient", f"//{address}/{share}", LOGIN, _ONE_GUID]

    @contextmanager
    def connected(self, address: str, share: str) -> Iterator[None]:
        argv = hub_command(self._lab.paths, self._argv(address, share))
        with subprocess.Popen(argv, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL):
            yield

    def reads_label(self, address: str, share: str) -> bool:
        argv = (*self._argv(address, share), "--command=get label -")
        return f"This is {share}." in self._lab.hub("timeout", "30", *argv, check=False).stdout
