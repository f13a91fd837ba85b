"""The plans that write a backup, and that restore files from it on this workstation. No I/O."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path

from nasclustergui.cluster.backup.driver import DRIVER, MatchesBackup
from nasclustergui.cluster.backup.model import ClusterBackup
from nasclustergui.cluster.backup.services import declared_services
from nasclustergui.cluster.backup.workstation import AUTHORITY_KEY
from nasclustergui.cluster.rebuild.driver import NothingLeftOut
from nasclustergui.cluster.rebuild.model import DRIVER as REBUILD_DRIVER
from nasclustergui.core.command import Command
from nasclustergui.core.events import Severity, sort_by_severity
from nasclustergui.core.i18n import _, join_sentences, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.units import format_date


def plan_backup(backup: ClusterBackup, file: Path) -> Plan:
    """Plan writing what has been read. An incomplete backup is written too, but does not end as done."""
    step = local_step(_("Write the encrypted backup"), "backup", str(file), "--yes")
    step = step.with_postconditions(MatchesBackup().as_postcondition(_("The file is intact"), timeout=0))
    if backup.gaps:
        written = _("{file} was written, but is incomplete.").format(file=file)
        step = with_left_out(step, [written, *(gap.text for gap in backup.gaps)])
    return _local_plan(_("Back up cluster {name}"), backup, step, _backup_consequences(backup))


def _backup_consequences(backup: ClusterBackup) -> Iterator[Consequence]:
    yield from _gap_consequences(backup, Severity.CRITICAL)
    text = _("Keep both away from this workstation and from the cluster. A lost passphrase cannot be recovered.")
    yield Consequence(Severity.WARN, _("The file and its passphrase give full access to the cluster"), text)
    yield from _credential_consequences(backup)
    if keys := backup.workstation.key_sources:
        yield Consequence(Severity.WARN, _("It contains your private SSH keys"), ", ".join(keys))
    for service in declared_services(backup.profile):
        nodes = [name for name, node in backup.nodes.items() if service.key in node.services]
        if nodes and service.manual_advice:
            title = _("{service} can only be restored by hand").format(service=service.title)
            yield Consequence(Severity.WARN, title, service.manual_advice)
        elif nodes:
            yield Consequence(Severity.OK, service.title, summarize_names(nodes))
    text = _("Neither are metrics, logs, the network configuration, or software that the application does not manage.")
    yield Consequence(Severity.INFO, _("The users' files are not in the backup"), text)


def _gap_consequences(backup: ClusterBackup, severity: Severity) -> Iterator[Consequence]:
    return (Consequence(severity, _("The backup is incomplete"), gap.text) for gap in backup.gaps)


def _credential_consequences(backup: ClusterBackup) -> Iterator[Consequence]:
    saved = backup.workstation
    if not saved.key_sources:
        yield Consequence(
            Severity.WARN, _("The backup has no SSH key"), _("You need your SSH agent or password as well.")
        )
    if AUTHORITY_KEY in saved.credentials:
        text = _("Keep that too. Passwords and tokens in the keyring are not in the backup.")
        yield Consequence(Severity.WARN, _("The CA key keeps its own passphrase"), text)
    elif backup.profile.etcd.ca:
        text = _("It was not stored on the workstation. Without it, no certificate can be renewed.")
        yield Consequence(Severity.WARN, _("The backup has no CA key"), text)


def plan_workstation_restore(
    backup: ClusterBackup, file: Path, *, new: Sequence[Path], replaced: Sequence[Path], is_revoked: bool = False
) -> Plan:
    options = ["--replace", "--confirm", backup.profile.name] if replaced else []
    step = local_step(_("Restore the profile, certificates and keys"), "restore", str(file), *options, "--yes")
    consequences = [
        *_gap_consequences(backup, Severity.WARN),
        *_credential_consequences(backup),
        age_consequence(backup),
    ]
    if is_revoked:
        title = _("The backup's keys and certificates are revoked")
        consequences.append(Consequence(Severity.CRITICAL, title, revoked_credentials_text()))
    elif replaced:
        title = _("If the credentials were replaced after the backup, the cluster refuses these")
        consequences.append(Consequence(Severity.WARN, title))
    if replaced:
        step = replace(step, risk=Risk.CAUTION)
        title = _("These files are replaced, and kept with the suffix .before-restore")
        consequences.append(Consequence(Severity.WARN, title, ", ".join(map(str, replaced))))
    if new:
        consequences.append(Consequence(Severity.INFO, _("These files are created"), ", ".join(map(str, new))))
    consequences.append(Consequence(Severity.OK, _("The nodes are neither contacted nor changed")))
    return _local_plan(_("Restore access to {name}"), backup, _with_file_check(step), consequences)


def revoked_credentials_text() -> str:
    return _(
        "The credentials were replaced after this backup, so its files would lock this workstation out. "
        "Replace them (--replace) only to restore all nodes from it, and then replace the credentials again."
    )


def plan_extraction(backup: ClusterBackup, file: Path, folder: Path) -> Plan:
    arguments = ("restore", str(file), "--extract", str(folder), "--yes")
    step = local_step(_("Create {path}").format(path=folder), *arguments)
    warning = Consequence(Severity.WARN, _("The folder contains unencrypted keys"), _("Delete it when you are done."))
    return _local_plan(_("Extract the backup of {name}"), backup, _with_file_check(step), [warning])


def age_consequence(backup: ClusterBackup, severity: Severity = Severity.INFO) -> Consequence:
    title = _("The backup is from {date}").format(date=format_date(backup.created_at))
    return Consequence(severity, title, _("It lacks later changes to nodes, settings, shares, users and passwords."))


def local_step(title: str, *arguments: str) -> Step:
    return Step(
        title, node="", command=Command(("nasclustergui", "cluster", *arguments), needs_root=False), driver=DRIVER
    )


def with_left_out(step: Step, sentences: Iterable[str]) -> Step:
    check = NothingLeftOut(join_sentences(*sentences))
    return step.with_postconditions(check.as_postcondition(_("Nothing is left out"), driver=REBUILD_DRIVER))


def _with_file_check(step: Step) -> Step:
    return step.with_postconditions(MatchesBackup().as_postcondition(_("The files match the backup"), timeout=0))


def _local_plan(title: str, backup: ClusterBackup, step: Step, consequences: Iterable[Consequence]) -> Plan:
    name = backup.profile.name
    return Plan(
        title=title.format(name=name),
        cluster=name,
        steps=(step,),
        consequences=sort_by_severity(consequences),
        undo_text=_("Delete the new files."),
        locked_resources=(DRIVER,),
        icon="save",
        takes_cluster_lock=False,
    )
