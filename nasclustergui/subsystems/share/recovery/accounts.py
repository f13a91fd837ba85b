"""The steps that bring back the users and groups. No I/O."""

import json
from collections.abc import Iterator

from nasclustergui.core.command import Command, Secret
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.node_library import bundled_script
from nasclustergui.core.plan import Consequence, Risk, Step, in_parallel
from nasclustergui.core.postcondition import command_succeeds, unit_is_active
from nasclustergui.machines.scripts import shell
from nasclustergui.subsystems.share.guards import require_admin_node, require_all_members
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.recovery.saved import SavedServer
from nasclustergui.subsystems.share.samba.ctdb_health import wait_until_healthy_step

_RESTART = (
    "net cache flush && systemctl try-restart smbd && { ! systemctl is-active winbind || systemctl restart winbind; }"
)


def require_no_conflicts(state: ShareState, saved: SavedServer) -> None:
    if conflicts := saved.accounts.conflicts(require_all_members(state)):
        text = join_sentences(_("The files would belong to the wrong people."), *conflicts)
        hint = _("On all nodes, give the new accounts other IDs with usermod and groupmod, or delete them.")
        raise InvalidInput(text, hint=hint)


def account_steps(state: ShareState, saved: SavedServer) -> Iterator[Step]:
    require_no_conflicts(state, saved)
    nodes = require_all_members(state)
    creations = (step for node in nodes for step in saved.accounts.creation_steps(node))
    yield from in_parallel(_("Create missing users and groups"), creations)
    yield _smb_users_step(require_admin_node(state).name, saved)
    if saved.server_sid:
        title = _("Restart Samba with the former SIDs")
        running = [node.name for node in nodes if node.smbd_running]
        restarts = (Step(title, node, shell(_RESTART, timeout=180.0), DRIVER, risk=Risk.CAUTION) for node in running)
        yield from in_parallel(title, (step.with_postconditions(unit_is_active("smbd")) for step in restarts))
        healthy = (node for node in running if (member := state.ctdb_member(node)) and member.is_ok)
        yield from in_parallel(_("Wait until CTDB is healthy"), map(wait_until_healthy_step, healthy))


def _smb_users_step(node: str, saved: SavedServer) -> Step:
    program = ("python3", "-I", "-X", "utf8", "-c", bundled_script("share", "restore_accounts.py"))
    request = json.dumps(
        {
            "users": list(saved.password_lines),
            "server_sid": saved.server_sid,
            "rids": saved.rids,
            "next_rid": saved.next_rid,
        }
    )
    hashes = Secret(json.dumps([line.reveal() for line in saved.password_lines.values()]))
    command = Command((*program, "restore", request), timeout=None, stdin_secret=hashes)
    exist = command_succeeds(_("Samba has the backup's users"), Command((*program, "verify", request), timeout=300.0))
    return Step(_("Restore the SMB users"), node, command, DRIVER).with_postconditions(exist)


def account_consequences(state: ShareState, saved: SavedServer) -> Iterator[Consequence]:
    present = {account.name for account in require_admin_node(state).samba_accounts}
    if added := saved.password_lines.keys() - present:
        title = _("These users get their former IDs, groups and passwords: {names}")
        text = _("Anyone who was disabled or deleted after the backup can log in again.")
        yield Consequence(Severity.INFO, title.format(names=summarize_names(sorted(added))), text)
    if kept := present.intersection(saved.password_lines):
        title = _("These users exist already, and keep their current passwords: {names}")
        text = _("They get the files and groups of the former users with their names.")
        yield Consequence(Severity.WARN, title.format(names=summarize_names(sorted(kept))), text)
    if saved.server_sid:
        yield Consequence(Severity.INFO, _("Samba restarts, which disconnects its clients"))
        if others := present.difference(saved.password_lines):
            title = _("These users are not in the backup, and may get new SIDs: {names}")
            text = _("Windows ACLs that name them must then be set again.")
            yield Consequence(Severity.WARN, title.format(names=summarize_names(sorted(others))), text)
