"""What the tests of “Replace disk…” do to disks, and how they read the status and the mails."""

import json
import re
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path
from typing import Any

from PySide6.QtWidgets import QAbstractButton

from nasclustergui.cluster.storage.replace_disk.dialog import ReplaceDataDiskDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.mail_sink import MAIL_SERVER, Mail, MailSink, read_mails
from tests.lab.netns import on_hub
from tests.lab.procs import wait_until
from tests.lab.program import PROGRAM
from tests.lab.smb_cluster import run_app

TIMEOUT = 420
CEPH_WORDS = re.compile(r"\b(osds?|pgs?|pools?|placement groups?)\b|OSD_|PG_", re.IGNORECASE)
HOST_LOAD_RULES = ("cpu", "memory", "disk-full", "disk-waits", "raid-degraded")
# The lab's disks have no SMART data. This passes all but the one whose serial number is in /run/failing-disk.
SMARTCTL = """#!/bin/sh
for disk do :; done
[ "$disk" != --scan ] || exit 0
serial=$(lsblk -dn -o SERIAL "$disk")
passed=true
[ "$serial" != "$(cat /run/failing-disk)" ] || passed=false
printf '{"smartctl": {}, "model_name": "Lab Disk", "serial_number": "%s", "smart_status": {"passed": %s}}' \\
  "$serial" $passed
"""


def serial_of(lab: Lab, n: int, device: str) -> str:
    return lab.exec(n, "lsblk", "-dn", "-o", "SERIAL", device).stdout.strip()


def let_smart_fail(lab: Lab, n: int, serial: str) -> None:
    lab.exec(n, "tee", "/run/failing-disk", text=serial)
    lab.exec(n, "install", "-m", "755", "/dev/stdin", "/usr/local/sbin/smartctl", text=SMARTCTL)


def set_up_mail(lab: Lab) -> None:
    (lab.paths.root / "mail").mkdir()
    MailSink(lab, lab.paths.root / "mail")
    run_app(lab, "monitoring", "setup", "node1", "--yes")
    run_app(lab, "monitoring", "silence", "create", *HOST_LOAD_RULES, "--for=2h", "--reason=shared host", "--yes")
    server = (f"--server={MAIL_SERVER}", "--sender=nas@lab.test", "--no-tls")
    run_app(lab, "monitoring", "receiver", "set", "--mail=admin@lab.test", *server, "--yes")


def mails(lab: Lab, subject: str = "") -> list[Mail]:
    return [mail for mail in read_mails(lab.paths.root / "mail") if subject in mail.subject]


def wait_for_mail(lab: Lab, subject: str) -> Mail:
    assert wait_until(lambda: mails(lab, subject), TIMEOUT, pause=2), mails(lab)
    return mails(lab, subject)[0]


def read_status(lab: Lab) -> dict[str, Any]:
    words = ("--cluster", str(lab.profile_path), "status", "--json")
    return json.loads(lab.hub(*PROGRAM, *words, check=False, timeout=TIMEOUT).stdout)


def problem_titles(lab: Lab) -> list[str]:
    return [problem["title"] for problem in read_status(lab)["problems"]]


def wait_for_problem(lab: Lab, title: str) -> None:
    assert wait_until(lambda: title in problem_titles(lab), 120, pause=5), problem_titles(lab)


def replace_disk(lab: Lab, n: int, *words: str, status: int = 0) -> str:
    output = run_app(lab, "storage", "replace-disk", f"node{n}", *words, "--yes", f"--confirm=node{n}", status=status)
    assert "new problem" not in output.lower(), output
    return output


@contextmanager
def new_window(lab: Lab) -> Iterator[FullWindow]:
    with on_hub(lab.name), closing(FullWindow(lab.profile_path)) as window:
        window.wait(lambda: window.opener.workspace, "the cluster to open")
        yield window


def wait_for_headline(window: FullWindow, title: str) -> None:
    window.wait(lambda: window.controller.verdict.title == title, f"the headline “{title}”", 120)


def open_dialog_from_headline(window: FullWindow, pictures: Path, name: str) -> ReplaceDataDiskDialog:
    assert window.opener.workspace is not None
    window.shot(pictures, f"{name}-headline")
    buttons = window.opener.workspace.overview.verdict.findChildren(QAbstractButton)
    window.click(next(button for button in buttons if button.isVisible() and button.text() == "Replace disk…"))
    dialog = window.dialog(ReplaceDataDiskDialog)
    window.wait(lambda: dialog.facts, "the disks", TIMEOUT)
    return dialog
