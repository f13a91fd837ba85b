"""The services that a named receiver can notify: their names, their fields, and the validation of their settings."""

import re
from typing import NamedTuple

from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.model import NamedReceiver, ReceiverKind, SeverityFilter

TELEGRAM_API_URL = "https://api.telegram.org"
_URL_WITH_PATH = r"https?://[^\s/?#]+/[^\s/?#][^\s#]*"
_TOKEN = r"[!-~]+"
_ADDRESS = r"[^\s@,;<>{}]+@[^\s@,;<>{}]+"
_HOSTS = {
    ReceiverKind.SLACK: r"hooks\.slack\.com",
    ReceiverKind.DISCORD: r"discord(app)?\.com",
    ReceiverKind.TEAMS: r"[^/]+\.(webhook\.office|logic\.azure|api\.powerplatform)\.com",
    ReceiverKind.TELEGRAM: r"api\.telegram\.org",
}


class ReceiverField(NamedTuple):
    """A setting of one kind of receiver. `pattern` is the regular expression for a valid value."""

    title: str
    example: str
    pattern: str
    required: bool = True


def kind_title(kind: ReceiverKind) -> str:
    titles = {ReceiverKind.EMAIL: _("Email"), ReceiverKind.TEAMS: "Microsoft Teams", ReceiverKind.NTFY: "ntfy"}
    return titles.get(kind, kind.capitalize())


def severity_title(severity: SeverityFilter) -> str:
    return {
        SeverityFilter.ALL: _("All alerts"),
        SeverityFilter.CRITICAL: _("Only critical alerts"),
        SeverityFilter.WARNING: _("Only warnings"),
    }[severity]


def fields_of(kind: ReceiverKind) -> dict[str, ReceiverField]:
    """Return the settings that this kind uses, by their name in `NamedReceiver`."""
    webhook = _("Webhook URL")
    access_token = ReceiverField(_("Access token (optional)"), "tk_3gd7d2yf…", _TOKEN, required=False)
    return {
        ReceiverKind.EMAIL: {
            "recipient": ReceiverField(
                _("Email recipients"), "anna@example.org, ben@example.org", rf"{_ADDRESS}( *, *{_ADDRESS})*"
            )
        },
        ReceiverKind.WEBHOOK: {
            "url": ReceiverField(webhook, "https://example.org/alerts", r"https?://[^\s/?#]\S*"),
            "token": access_token,
        },
        ReceiverKind.SLACK: {"url": ReceiverField(webhook, "https://hooks.slack.com/services/…", _URL_WITH_PATH)},
        ReceiverKind.TEAMS: {"url": ReceiverField(webhook, "https://….api.powerplatform.com/…", _URL_WITH_PATH)},
        ReceiverKind.DISCORD: {"url": ReceiverField(webhook, "https://discord.com/api/webhooks/…", _URL_WITH_PATH)},
        ReceiverKind.TELEGRAM: {
            "recipient": ReceiverField(_("Chat ID"), "-1001234567890", r"-?[1-9][0-9]{0,17}"),
            "token": ReceiverField(_("Bot token"), "123456:ABC-DEF…", r"[0-9]+:[A-Za-z0-9_-]+"),
            "url": ReceiverField(
                _("Bot API server (optional)"), TELEGRAM_API_URL, r"https?://[^\s/?#]+/?", required=False
            ),
        },
        ReceiverKind.NTFY: {
            "url": ReceiverField(_("Topic URL"), "https://ntfy.sh/nas-k3x9", _URL_WITH_PATH),
            "token": access_token,
        },
    }[kind]


def validate_receiver(receiver: NamedReceiver, before: NamedReceiver | None) -> None:
    """Raise InvalidInput for the first invalid field, without quoting it.

    Values that equal those in `before` are not checked, as they may be placeholders for stored secrets.
    """
    if not re.fullmatch(r"\w[\w .-]{0,49}", receiver.name):
        raise InvalidInput(_("Enter a name of up to 50 letters, digits, spaces, dots and dashes."), field="name")
    fields = fields_of(receiver.kind)
    for name in ("recipient", "url", "token"):
        value = getattr(receiver, name)
        field = fields.get(name)
        if field is None and value:
            text = _("A receiver of the type {kind} has no setting “{name}”.")
            raise InvalidInput(text.format(kind=kind_title(receiver.kind), name=name), field=name)
        is_unchanged = before is not None and before.kind is receiver.kind and value == getattr(before, name)
        if field is None or is_unchanged or not (value or field.required):
            continue
        if not (re.fullmatch(field.pattern, value) and value.isprintable()) or "/***" in value:
            text = _("{setting}: enter a value such as {example}").format(setting=field.title, example=field.example)
            raise InvalidInput(text, field=name)


def kind_of_url(url: str) -> ReceiverKind | None:
    """Recognize the URL of a service that rejects Alertmanager's own JSON."""
    masked = webhooks.mask_url(url)
    return next((kind for kind, host in _HOSTS.items() if re.match(rf"(?i)https://{host}[:/]", masked)), None)
