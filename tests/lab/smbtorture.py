"""Run the functional SMB 2 suites of smbtorture, Samba's conformance test, from the hub."""

import re
from collections.abc import Iterable, Mapping
from concurrent.futures import ThreadPoolExecutor
from queue import SimpleQueue

from tests.lab.cluster import Lab
from tests.lab.services.shares import SMB_PASSWORD, SMB_USER

SUITES = (
    "charset", "compound", "compound_find", "connect", "create", "delete-on-close-perms", "dir", "dosmode",
    "durable-open", "durable-v2-open", "fileid", "getinfo", "lease", "lock", "maximum_allowed", "mkdir", "notify",
    "openattr", "oplock", "read", "rename", "rw", "setinfo", "sharemode", "streams", "tcon", "timestamps", "winattr",
)  # fmt: skip
# These use thousands of files or requests.
_LOAD_TESTS = re.compile(r"bench|dir\.many|dir\.large-files|compound_find_close")
_TEST_SECONDS = 400
_SLOW_TEST_SECONDS = {"dir.sorted": 1200}  # It creates 700 files, which takes minutes on a busy host.


def list_tests(lab: Lab) -> list[str]:
    """Return names such as "lock.range". smbtorture lists that as "smb2.lock.range.range"."""
    names = re.findall(r"^smb2\.(.+)\.[^.\n]+$", lab.hub("smbtorture", "--list").stdout, re.MULTILINE)
    return [name for name in names if name.partition(".")[0] in SUITES and not _LOAD_TESTS.search(name)]


def run_test(lab: Lab, name: str, share: str, port: int = 445) -> str:
    """Return "" if the test passes through node 1, and otherwise the end of its output."""
    options = ("--configfile=/dev/null", f"--smb-ports={port}", f"--basedir={lab.paths.root}", "--seed=1")
    target = (f"//{lab.address(1)}/{share}", f"--user={SMB_USER}%{SMB_PASSWORD}", "--target=samba3")
    seconds = _SLOW_TEST_SECONDS.get(name, _TEST_SECONDS)
    argv = ("timeout", str(seconds), "smbtorture", *options, *target, f"smb2.{name}")
    result = lab.hub(*argv, check=False, timeout=seconds + 60)
    has_passed = result.returncode == 0 and "\nsuccess: " in result.stdout
    return "" if has_passed else f"status {result.returncode}: {result.stdout[-400:]}"


def failed_tests(lab: Lab, names: Iterable[str], directories: Mapping[str, str], port: int = 445) -> dict[str, str]:
    """Run each test in an empty share. Most of them mainly wait, so all shares of `directories` are used at once."""
    idle_shares: SimpleQueue[str] = SimpleQueue()
    for share in directories:
        idle_shares.put(share)

    def run(name: str) -> tuple[str, str]:
        share = idle_shares.get()
        try:
            return name, run_test(lab, name, share, port)
        finally:
            lab.exec(1, "find", directories[share], "-mindepth", "1", "-delete", check=False, timeout=_TEST_SECONDS)
            idle_shares.put(share)

    with ThreadPoolExecutor(len(directories)) as pool:
        return {name: output for name, output in pool.map(run, names) if output}
