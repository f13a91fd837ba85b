"""The postcondition of starting etcd's members."""

from dataclasses import dataclass
from typing import Annotated

from nasclustergui.core.check_args import LINES
from nasclustergui.core.errors import StoreError
from nasclustergui.core.i18n import join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Obstacle
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionPending, PostconditionUnsatisfiable
from nasclustergui.subsystems.etcd.checks import EtcdCheck
from nasclustergui.subsystems.etcd.diagnosis.advice import explain_offline_members, explain_outage
from nasclustergui.subsystems.etcd.diagnosis.read import diagnose_members
from nasclustergui.subsystems.etcd.health import online_count_text
from nasclustergui.subsystems.etcd.store import EtcdHandle


@dataclass(frozen=True)
class MembersStarted(EtcdCheck, postcondition="members.started"):
    """The members on the profile's nodes respond, except on those in `without`. Fails at once if one stays down."""

    endpoint_nodes: Annotated[tuple[str, ...], LINES] = ()
    without: Annotated[tuple[str, ...], LINES] = ()

    def find_difference(self, store: EtcdHandle, step: Step, job: Job) -> str:
        try:
            state = store.read_state(job)
        except StoreError as error:
            members = diagnose_members(store.nodes, self.endpoint_nodes, job) if error.is_outage else ()
            if not members:
                raise
            text = explain_outage(error, members).message_with_hint
        else:
            offline = {member.node for member in state.members if member.node and member.name and not member.healthy}
            offline -= set(self.without)
            if not offline:
                return ""
            members = tuple(member for member in diagnose_members(store.nodes, offline, job) if member.node in offline)
            text = join_sentences(online_count_text(state), explain_offline_members(members))
        if any(member.stays_down for member in members):
            raise PostconditionUnsatisfiable(text)
        job.report_progress(text)
        raise PostconditionPending(Obstacle(text))
