"""The status and the problems of imports, and the causes of failed runs."""

from collections.abc import Iterator

from nasclustergui.core.events import Action, Problem, Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.subsystems.share.model.imports import ImportStatus, UnrepairedImport
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import ShareState


def unrepaired_imports(state: ShareState, share: SmbShare) -> dict[str, UnrepairedImport]:
    """Return the share's imports of earlier releases, by the node that has their records."""
    records = ((node.name, item) for node in state.nodes for item in node.unrepaired_imports)
    return {node: item for node, item in records if item.share.lower() == share.name.lower()}


def _repair_problems(state: ShareState) -> Iterator[Problem]:
    for share in state.shares:
        if records := unrepaired_imports(state, share).values():
            text = _("People may be unable to open or save their new files.")
            if any(record.private_folders for record in records):
                text = _("Folders that were private at the source may be open to all people of the share.")
            yield Problem(
                key=f"share/smb/{share.name}/imported-permissions",
                severity=Severity.WARN,
                title=_("The imported permissions of share {name} need a repair").format(name=share.name),
                text=text,
                advice=(_("Repair them on the Shares page, or run “cluster upgrade”."),),
                action=Action("share.smb.repair-import", subject=share.name, label=_("Repair imported permissions…")),
                subject=share.name,
            )


def import_problems(state: ShareState) -> Iterator[Problem]:
    yield from _repair_problems(state)
    for node in state.nodes:
        stuck = [item.share for item in node.current_imports if item.status is ImportStatus.STUCK]
        for name in stuck:
            yield Problem(
                key=f"share/import/{name}/{node.name}",
                severity=Severity.WARN,
                title=_("The import into {name} is stuck").format(name=name),
                text=_("Its run has made no progress for a long time."),
                advice=(stuck_advice(),),
                action=_open_action(name),
                subject=name,
            )
        for failure in node.failed_imports:
            if failure.share in stuck:
                continue
            text, hint = explain_cause(failure.cause)
            share = state.find_share(failure.share)
            volume = state.held_volume(share.share_volume) if share else None
            if volume and volume.holder != node.name:
                hint = move_back_advice(volume.name, node.name)
            ending = _("The warning ends with the next pass or verification, or with “share import finish”.")
            yield Problem(
                key=f"share/import/{failure.share}/{node.name}",
                severity=Severity.WARN,
                title=_("The import into {name} failed").format(name=failure.share),
                text=text,
                advice=(hint, ending) if hint else (ending,),
                action=_open_action(failure.share),
                subject=failure.share,
            )


def _open_action(share: str) -> Action:
    return Action("share.smb.import-files", subject=share, label=_("Import files…"))


def stuck_advice() -> str:
    return _("Check the share's volume and the source, or cancel the run. What has been copied is kept.")


def move_back_advice(volume: str, node: str) -> str:
    text = _(
        "An import runs on one node, which must hold the volume. "
        "Run “failover-volume move {volume} {node}”, and start the import again. What has been copied is kept."
    )
    return text.format(volume=volume, node=node)


def explain_cause(cause: str) -> tuple[str, str]:
    """Return what has happened, and what to do."""
    again = _("Start it again. What has been copied is kept.")
    edit = _("Correct the import's settings.")
    mount = _("Nothing was deleted. Check the path, and that its disk is mounted.")
    causes = {
        "cancelled": (_("The run was cancelled."), again),
        "interrupted": (_("The run was stopped, its node has restarted, or its failover volume has moved."), again),
        "source-unreachable": (_("The source cannot be reached."), _("Check the address and the connection.")),
        "stalled": (_("The source has stopped answering."), join_sentences(_("Check the source."), again)),
        "source-dialect": (
            _("The source offers only SMB 1."),
            _("Turn on SMB 2 or 3 in its settings, or import over SSH."),
        ),
        "source-not-found": (_("The source has no such share or folder."), _("Check the spelling of the address.")),
        "source-forbidden": (
            _("This user may not read the source's share or folder."),
            _("Use an account that can read everything, such as an administrator."),
        ),
        "source-untrusted": (
            _("The source's host key is not the one in the known_hosts file."),
            _("Compare the key on the source itself before you replace the file."),
        ),
        "source-denied": (
            _("The source refused the login."),
            _("Check the user and the password or key. Write a domain's user as DOMAIN\\user."),
        ),
        "source-lacks-program": (_("The source needs rsync and Python 3."), _("Install them, or import over SMB.")),
        "source-hides-acls": (
            _("The source's Python cannot read ACLs, as on FreeBSD and TrueNAS CORE."),
            _("Import over SMB, or with the share's permissions."),
        ),
        "unsupported-samba": (
            _("This release of the application cannot read SMB with the node's release of Samba."),
            _("Update the application, or import over SSH."),
        ),
        "source-empty": (_("The source has no files."), mount),
        "source-unmounted": (_("The source is not on the same mount as before."), mount),
        "source-incomplete": (
            _("The source volume hides files, because some of its bricks are offline."),
            _("Check the volume and its mount."),
        ),
        "source-overlaps": (_("The source and the destination overlap."), edit),
        "unknown-account": (
            _("A mapped user or group cannot be found."),
            _("Create it or correct the mapping. Write a group as @NAME."),
        ),
        "share-unavailable": (_("The share's files cannot be reached."), _("Check the volume and its mount.")),
        "volume-moved": (
            _("The node no longer holds the failover volume."),
            _("Move the volume back to it, and start the run again."),
        ),
        "share-full": (_("The share has no space left for the import."), _("Free some space, or raise its limit.")),
        "files-failed": (_("Some files could not be copied."), ""),
        "clients-connected": (_("Some clients could not be disconnected from the share."), ""),
        "move-changed": (_("The move has been cancelled or changed meanwhile."), ""),
        "node-full": (_("The node's system disk has no space left for the list of files."), ""),
    }
    return causes.get(cause, (_("The run has failed."), again))
