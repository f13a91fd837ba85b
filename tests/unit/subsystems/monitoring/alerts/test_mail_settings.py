"""Mail gets through servers that are strict about the greeting or about unknown mailboxes."""

import pytest
import yaml

from nasclustergui.subsystems.monitoring.alerts.alertmanager_config import render_alertmanager_config
from nasclustergui.subsystems.monitoring.model import NamedReceiver, ReceiverKind, Receivers

TEAM = NamedReceiver("team", ReceiverKind.EMAIL, recipient="anna@example.org, ben@example.org")
RECEIVERS = Receivers(smtp_server="mail.example.org:587", sender="nas@example.org", named=(TEAM,))


def mails_of_team(receivers: Receivers) -> list[dict]:
    entries = yaml.safe_load(render_alertmanager_config(receivers, "node1"))["receivers"]
    return next(entry["email_configs"] for entry in entries if entry["name"] == "email-team")


def test_each_address_gets_its_own_message() -> None:
    assert [mail["to"] for mail in mails_of_team(RECEIVERS)] == ["anna@example.org", "ben@example.org"]
    assert RECEIVERS._replace(email_addresses=("admin@example.org",)).delivery_count == 3


@pytest.mark.parametrize(
    ("sender", "greeting"),
    [("nas@example.org", "example.org"), ("NAS <nas@mail.example.org>", "mail.example.org"), ("root@nas1", None)],
)
def test_nodes_greet_with_the_domain_of_the_sender(sender: str, greeting: str | None) -> None:
    assert {mail.get("hello") for mail in mails_of_team(RECEIVERS._replace(sender=sender))} == {greeting}
