"""Steps that configure Alertmanager's receivers without revealing their secrets.

Steps with the driver "nodes" are plain commands that run on a node.
"""

from __future__ import annotations

from collections.abc import Collection

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.i18n import _
from nasclustergui.core.plan import SHOW_STDIN, Step
from nasclustergui.core.resources import resource_text
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.monitoring import postconditions
from nasclustergui.subsystems.monitoring.alerts import webhooks
from nasclustergui.subsystems.monitoring.alerts.config_files import SMTP_PASSWORD_FILE, receivers_file
from nasclustergui.subsystems.monitoring.model import ALERTMANAGER_CONFIG_FILE, WEBHOOKS_DIR, Receivers

_STORE_SECRET = """install -d -m 755 "${1%/*}" && umask 077 &&
tr -d '\\n' > "$1.new" && chown prometheus "$1.new" && mv -f "$1.new" "$1"
"""
_RESTORE_AND_RELOAD = 'if [ -e "$1.old" ]; then mv -f "$1.old" "$1"; else rm -f "$1"; fi; systemctl reload "$2" || true'
# Copies the previous file instead of moving it, because a rollback of the plan needs it again.
_RESTORE_AND_FAIL = '{ if [ -e "$1.old" ]; then cp -p "$1.old" "$1"; else rm -f "$1"; fi; exit 1; }'
_UNIT = "prometheus-alertmanager"


def restore_and_reload(path: str, unit: str) -> Command:
    """Build the command that restores the previous file and reloads the unit, which may have loaded the new one."""
    return shell(_RESTORE_AND_RELOAD, path, unit)


def check_or_restore(checker: str, path: str) -> Command:
    """Build the command that runs `checker` on a file that was just written, and restores the previous one on failure.

    A rejected file would prevent the next start of the service, and not every plan that writes one rolls back.
    """
    return shell(f'{checker} "$1" || {_RESTORE_AND_FAIL}', path)


def store_password_step(node: str, password: Secret) -> Step:
    """Build the step that stores the SMTP password."""
    title = _("Store the password in a file that only Alertmanager can read")
    command = shell(_STORE_SECRET, SMTP_PASSWORD_FILE, secret=password)
    step = Step(title, node, command, "nodes", undo_text=_("No undo: enter the previous password again"))
    return step.verified_by(postconditions.file_is_private(SMTP_PASSWORD_FILE))


def load_receivers_steps(node: str, receivers: Receivers, unavailable: Collection[str] = ()) -> list[Step]:
    """Store new webhook URLs, then write, check and load the configuration. `unavailable` webhooks are left out."""
    receivers = receivers._replace(webhooks=tuple(hook for hook in receivers.webhooks if hook not in unavailable))
    steps = [_store_url_step(node, hook) for hook in webhooks.pending_webhooks(receivers)]
    script = resource_text("monitoring", "receivers.sh")
    write = Step(
        _("Write {file}").format(file="config.yml"),
        node,
        shell(script, ALERTMANAGER_CONFIG_FILE, WEBHOOKS_DIR, stdin=receivers_file(receivers).encode()),
        "nodes",
        undo_text=_("Undo: restore the previous state"),
        undo=restore_and_reload(ALERTMANAGER_CONFIG_FILE, _UNIT),
        args=SHOW_STDIN,
    )
    check = Step(
        _("Check {file}").format(file="config.yml"),
        node,
        check_or_restore("amtool check-config", ALERTMANAGER_CONFIG_FILE),
        "nodes",
    )
    title = _("Reload {service}").format(service=_UNIT)
    reload = Step(title, node, Command(("systemctl", "reload", _UNIT)), "nodes")
    return [
        *steps,
        write.verified_by(postconditions.file_is_private(ALERTMANAGER_CONFIG_FILE)),
        check,
        reload.verified_by(postconditions.receivers_are_loaded(receivers)),
    ]


def _store_url_step(node: str, hook: webhooks.PendingWebhook) -> Step:
    title = _("Store the URL of {webhook} in a file that only Alertmanager can read").format(webhook=hook)
    path = f"{WEBHOOKS_DIR}/{webhooks.file_name(hook)}"
    step = Step(title, node, shell(_STORE_SECRET, path, secret=hook.url), "nodes")
    return step.verified_by(postconditions.file_is_private(path))


def delete_urls_steps(node: str, names: Collection[str]) -> list[Step]:
    """Delete the stored URLs with these file names."""
    if not names:
        return []
    command = Command(("rm", "-f", "--", *(f"{WEBHOOKS_DIR}/{name}" for name in sorted(names))))
    title = _("Delete the URLs of removed webhooks")
    return [Step(title, node, command, "nodes", undo_text=_("No undo: enter them again"))]
