"""A mail server on the lab's workstation, which the nodes reach like an office's own."""

import email
import email.policy
import sys
from pathlib import Path

from nasclustergui.subsystems.monitoring.dialogs.notifications import NotifyMeDialog
from tests.lab.cluster import Lab
from tests.lab.full_window import FullWindow
from tests.lab.inside import start_on_hub
from tests.lab.package_source import PackageSource
from tests.lab.paths import HUB_ADDRESS

MAIL_PORT = 2525
MAIL_SERVER = f"{HUB_ADDRESS}:{MAIL_PORT}"
SMARTD_SOURCE = PackageSource("smartmontools", ("smartmontools",))  # Notifications need it, and bare nodes lack it.


class MailSink:
    """Runs until the lab is removed."""

    def __init__(self, lab: Lab, folder: Path) -> None:
        self._folder = folder
        script = Path(__file__).parent / "scripts/mail_sink.py"
        argv = (sys.executable, str(script), HUB_ADDRESS, str(MAIL_PORT), str(folder))
        start_on_hub(lab.paths, argv, folder / "mail.log")

    def subjects(self) -> list[str]:
        """Return the subjects of all messages, the oldest first."""
        files = sorted(self._folder.glob("*.eml"))
        return [
            str(email.message_from_bytes(file.read_bytes(), policy=email.policy.default)["Subject"]) for file in files
        ]

    def has_subject(self, *words: str) -> bool:
        return any(all(word in subject for word in words) for subject in self.subjects())


def fill_in_mail_form(window: FullWindow, form: NotifyMeDialog) -> None:
    form.recipients.set_lines(["admin@lab.test"])
    window.type(form.server, MAIL_SERVER)
    window.type(form.sender_address, "nas@lab.test")
    form.tls.setChecked(False)
