"""Checks of etcd's members and its database."""

from dataclasses import dataclass
from pathlib import Path
from typing import Annotated

from nasclustergui.core.check_args import COMMAS
from nasclustergui.core.errors import InvalidInput, StoreError
from nasclustergui.core.i18n import _, ngettext
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.core.stored import stored_as
from nasclustergui.local.new_files import check_new_path
from nasclustergui.remote.etcd.types import MemberInfo
from nasclustergui.subsystems.etcd.checks import EtcdCheck, ReportedByEtcd
from nasclustergui.subsystems.etcd.commands import format_id
from nasclustergui.subsystems.etcd.commands.members import (
    parse_member_id,
)
from nasclustergui.subsystems.etcd.model import EtcdState
from nasclustergui.subsystems.etcd.store import EtcdHandle


@stored_as(member_ids="members")
@dataclass(frozen=True)
class MembersUnchanged(EtcdCheck, precondition="members.same"):
    member_ids: Annotated[tuple[str, ...], COMMAS]

    @classmethod
    def since(cls, state: EtcdState) -> MembersUnchanged:
        return cls(tuple(format_id(member.id) for member in state.members))

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        current = {format_id(member.id) for member in store.admin_client().members(job=job)}
        return "" if set(self.member_ids) == current else _("The etcd member list has changed since the plan was made.")


class HasQuorum(EtcdCheck, precondition="members.quorate"):
    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        return "" if store.read_state(job).has_leader else _("etcd currently has no leader, so nothing can be changed.")


@dataclass(frozen=True)
class OtherMembersOnline(EtcdCheck, precondition="members.others_healthy"):
    """There is a leader, and all members other than the one at `endpoint` are online."""

    endpoint: str

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        state = store.read_state(job)
        if not state.has_leader:
            return _("etcd currently has no leader.")
        offline = [member.label for member in state.members if not member.healthy and member.endpoint != self.endpoint]
        if offline:
            text = ngettext(
                "{members} is offline, and defragmenting would block another member.",
                "{members} are offline, and defragmenting would block another member.",
                len(offline),
            )
            return text.format(members=", ".join(offline))
        return ""


@dataclass(frozen=True)
class FileCanBeCreated(EtcdCheck, precondition="members.file_free"):
    path: str

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        try:
            check_new_path(Path(self.path))
        except InvalidInput as error:
            return str(error)
        return ""


@dataclass(frozen=True)
class NoOtherAlarm(EtcdCheck, precondition="members.alarms"):
    """Only alarms of this kind are active, so that no other is disarmed by accident."""

    kind: str

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        if others := {alarm.kind for alarm in store.admin_client().alarms(job=job)} - {self.kind}:
            return _("Another alarm has been raised in the meantime: {kinds}.").format(kinds=", ".join(sorted(others)))
        return ""


def _find_member(store: EtcdHandle, step: Step, job: Job) -> MemberInfo | None:
    """Return the member that the command identifies by ID or peer URL."""
    flag = "--peer-urls="
    argv = step.command.argv
    name = next((word.removeprefix(flag).split(",")[0] for word in argv if word.startswith(flag)), argv[-1])
    members = store.admin_client().members(job=job)
    if "://" in name:
        return next((member for member in members if name in member.peer_urls), None)
    return next((member for member in members if member.id == parse_member_id(name)), None)


class MemberListed(ReportedByEtcd, postcondition="member.added"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        return _find_member(store, step, job) is not None


class MemberRemoved(MemberListed, postcondition="member.removed"):
    expected = False


class MemberVotes(ReportedByEtcd, postcondition="member.votes"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        member = _find_member(store, step, job)
        return member is not None and not member.learner


class MemberIsLeader(EtcdCheck, postcondition="member.leads"):
    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        leader = store.read_state(job).leader
        if leader is None:
            return _("etcd currently has no leader.")
        if leader.id == parse_member_id(step.command.argv[-1]):
            return ""
        return _("The leader is {node}.").format(node=leader.label)


class HistoryCompacted(ReportedByEtcd, postcondition="history.compacted"):
    def is_reported(self, store: EtcdHandle, step: Step, job: Job) -> bool:
        older = int(step.command.argv[2]) - 1
        if older < 1:
            return True
        try:
            store.admin_client().get("/", revision=older, job=job)
        except StoreError as error:
            if "compacted" in error.details:
                return True
            raise
        return False


class AlarmsCleared(EtcdCheck, postcondition="alarms.cleared"):
    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        kinds = sorted({alarm.kind for alarm in store.admin_client().alarms(job=job)})
        return _("Active alarms: {alarms}.").format(alarms=", ".join(kinds)) if kinds else ""


class SnapshotFileExists(EtcdCheck, postcondition="snapshot.saved"):
    """The plan's next step verifies the file's contents."""

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        path = Path(step.command.argv[-1])
        return "" if path.is_file() else _("{file} does not exist.").format(file=path)
