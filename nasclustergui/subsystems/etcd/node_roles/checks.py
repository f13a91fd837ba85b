"""Checks of a node's promotion or demotion."""

from dataclasses import dataclass

from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Step
from nasclustergui.keyvalue.transactions import overwritten_text
from nasclustergui.remote.keyvalue.types import to_bytes
from nasclustergui.subsystems.etcd.checks import EtcdCheck
from nasclustergui.subsystems.etcd.commands.members import parse_member_id
from nasclustergui.subsystems.etcd.members.quorum import assess_remove
from nasclustergui.subsystems.etcd.model import root_only_info_text
from nasclustergui.subsystems.etcd.store import EtcdHandle


@dataclass(frozen=True)
class NotVoting(EtcdCheck, precondition="roles.no_voter"):
    """The node is not a voting member, so its etcd can be stopped and its data moved aside."""

    node: str

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        state = store.read_state(job)
        if state.members_require_root:
            return root_only_info_text(state)
        member = next((member for member in state.members if member.node == self.node and not member.is_learner), None)
        if member is None or not member.name:
            return ""
        return _("{node} is a voting member of etcd.").format(node=self.node)


@dataclass(frozen=True)
class QuorumRemains(EtcdCheck, precondition="roles.majority_stays"):
    """etcd would keep quorum if the member with this hexadecimal ID were removed now."""

    member: str

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        state = store.read_state(job)
        member_id = parse_member_id(self.member)
        member = next((member for member in state.members if member.id == member_id), None)
        if member is None:
            return _("The node is no longer an etcd member.")
        if member.is_leader and state.quorum.voters > 1:
            return _("{member} is the etcd leader again.").format(member=member.label)
        assessment = assess_remove(state.members, member)
        return assessment.reason if assessment.is_refused else ""


class KeyUpdated(EtcdCheck, postcondition="key.updated"):
    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        key, value = step.command.argv[4:6]
        current = store.client.get(key, job=job)
        return "" if current is None or current.value == to_bytes(value) else overwritten_text(store.client, [key])
