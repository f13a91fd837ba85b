"""The window's blocking work for a rebuild: planning and running. Call it in worker threads."""

from contextlib import ExitStack, closing
from dataclasses import dataclass

from nasclustergui.cluster.rebuild.model import RebuildRequest
from nasclustergui.cluster.rebuild.recording import replay_rebuild_plan
from nasclustergui.cluster.rebuild.session import RebuildSession, is_unconfirmed_key
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput, NasError, ReadOnly
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Plan
from nasclustergui.machines.block_devices.model import SurveyedDevice
from nasclustergui.session.session import Session


@dataclass(frozen=True)
class RebuildProposal:
    """The plan or the reason why there is none, and the disks that the user could give up for it."""

    result: Plan | NasError
    blank_disks: tuple[SurveyedDevice, ...] = ()


class RebuildWorkflow:
    """One rebuild in an open cluster.

    Attributes:
        session: That of the latest plan. It keeps the machine locked until the plan has run, or `close` is called.
    """

    def __init__(self, cluster: Session) -> None:
        self._cluster = cluster
        self.session: RebuildSession | None = None

    def propose(self, request: RebuildRequest, job: Job) -> RebuildProposal:
        """Log in to the machine and plan. Raises NasError, such as for a host key that is not confirmed."""
        cluster = self._cluster
        self.close()
        if cluster.playback is not None:
            return self._replay(request)
        with ExitStack() as cleanup:
            session = RebuildSession(cluster.profile, cluster.credentials, cluster.file, request, cluster.cluster_lock)
            self.session = cleanup.enter_context(closing(session))
            session.log_in(request.fingerprint, job)
            if not cluster.profile.read_only:
                session.lock_machine(job)
            blank_disks = session.nodes_manager.survey_disks(request.machine, job).blank_devices
            try:
                plan = session.read_and_plan(job)
            except InvalidInput as error:
                return RebuildProposal(error, () if isinstance(error, AlreadyInEffect) else blank_disks)
            job.raise_if_cancelled()
            cleanup.pop_all()
            return RebuildProposal(plan, blank_disks)

    def recorded_plan(self, request: RebuildRequest) -> Plan | None:
        """Return the plan that the recording has for a node that is waiting to be rebuilt, or None."""
        playback = self._cluster.playback
        if playback is None or not is_unconfirmed_key(self._cluster.nodes.link_info(request.former).error):
            return None
        return replay_rebuild_plan(playback, request.machine)

    def _replay(self, request: RebuildRequest) -> RebuildProposal:
        """Ask for the host key as the live cluster did, and then return the recorded plan."""
        plan = self.recorded_plan(request)
        if plan is None:
            raise ReadOnly(self._cluster.profile.playback_mode_message)
        key_error = self._cluster.nodes.link_info(request.former).error
        if key_error is not None and not request.fingerprint:
            raise key_error
        return RebuildProposal(plan)

    def run(self, plan: Plan, job: Job, *, typed_confirmation: str, lock_timeout: float | None) -> None:
        """Run the latest plan, and pass its changes of the profile on to the open cluster."""
        session = self.session
        assert session is not None
        try:
            session.executor.run(plan, job, typed_confirmation=typed_confirmation, lock_timeout=lock_timeout)
        finally:
            stored = session.read_stored_profile()
            self._cluster.change_profile(lambda _profile: stored)
            self._cluster.nodes.retry_now()

    def close(self) -> None:
        """Close the connections without waiting. May be called from any thread."""
        if self.session is not None:
            self.session.close()
