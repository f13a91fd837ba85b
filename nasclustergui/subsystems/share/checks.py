"""The postconditions of share plans. Each one asks a single node."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated, Any

from nasclustergui.core.check import Check
from nasclustergui.core.check_args import JSON
from nasclustergui.core.errors import InvalidInput, NasError
from nasclustergui.core.events import Resolution
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.core.patience import Obstacle
from nasclustergui.core.plan import Step
from nasclustergui.core.postcondition import PostconditionPending
from nasclustergui.core.probes import Probe, ProbeOutcome, ProbeSite
from nasclustergui.remote.node import Nodes
from nasclustergui.remote.probes import probe_from_node
from nasclustergui.subsystems.share.config.accounts import AccountState
from nasclustergui.subsystems.share.model.ctdb import RESUME_COMMANDS, CtdbFlag
from nasclustergui.subsystems.share.model.state import ShareState
from nasclustergui.subsystems.share.parse.status import NodeStatus, parse_status
from nasclustergui.subsystems.share.query import READ_TIMEOUT, query_node, read_config, read_sessions
from nasclustergui.subsystems.share.sessions.model import file_handles


@dataclass(frozen=True)
class HoldsAddress(Check[Nodes], postcondition="ctdb-holds-address"):
    node: str
    address: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        status = query_node(nodes[self.node], "status", parse_status, job)
        addresses = status.ctdb.addresses if status.ctdb else ()
        held = [entry.address for entry in addresses if entry.node == status.private_address and entry.interface]
        return "" if self.address in held else status.ctdb_error or _("CTDB does not report this change.")


@dataclass(frozen=True)
class CtdbNodeEnabled(Check[Nodes], postcondition="ctdb-node-enabled"):
    node: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        status = query_node(nodes[self.node], "status", parse_status, job)
        member = status.ctdb.member(status.private_address) if status.ctdb else None
        is_enabled = member is not None and RESUME_COMMANDS.keys().isdisjoint(member.flags)
        return "" if is_enabled else status.ctdb_error or _("CTDB does not report this change.")


@dataclass(frozen=True)
class CtdbHasStarted(Check[Nodes], postcondition="ctdb-started"):
    """If CTDB runs on the node and is to serve clients, it is healthy.

    Samba responds earlier. Once healthy, the node takes over floating addresses, which disconnects their clients.
    """

    node: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        status = query_node(nodes[self.node], "status", parse_status, job)
        if not (pending := self.pending_text(status)):
            return ""
        job.report_progress(pending)
        member = status.ctdb.member(status.private_address) if status.ctdb else None
        is_banned = member is not None and CtdbFlag.BANNED in member.flags  # A ban expires.
        raise PostconditionPending(Obstacle(pending, Resolution.AUTOMATIC if is_banned else Resolution.UNCERTAIN))

    def pending_text(self, status: NodeStatus) -> str:
        if status.ctdb is None:
            return status.ctdb_error
        member = status.ctdb.member(status.private_address)
        if member and not RESUME_COMMANDS.keys().isdisjoint(member.flags):
            return ""
        if member and member.is_ok and not status.ctdb.in_recovery:
            return ""
        reasons = (f"{check.script}: {check.output}" for check in status.failed_checks)
        return join_sentences(_("CTDB is not healthy yet on {node}.").format(node=self.node), *reasons)


@dataclass(frozen=True)
class MountIsUncached(Check[Nodes], postcondition="share-mount-uncached"):
    node: str
    path: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        status = query_node(nodes[self.node], "status", parse_status, job)
        if status.ctdb is None:  # The options are read only while CTDB runs.
            return status.ctdb_error or _("CTDB does not report this change.")
        if not any(mount.path == self.path and mount.is_mounted for mount in status.mounts):
            return _("{path} is not mounted.").format(path=self.path)
        options = status.long_mount_caches.get(self.path)
        return _("The mount still has {options}.").format(options=options) if options else ""


@dataclass(frozen=True)
class SessionOrFileClosed(Check[Nodes], postcondition="smb-closed"):
    node: str
    id: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        sessions = read_sessions(nodes[self.node], job)
        handles = file_handles(ShareState(sessions=sessions))
        open_ids = {session.id for session in sessions} | {handle.id for handle in handles}
        return _("Samba still lists the session or file as open.") if self.id in open_ids else ""


@dataclass(frozen=True)
class ShareStored(Check[Nodes], postcondition="share-stored"):
    """Samba has the share with exactly these parameters or, if they are None, not at all."""

    node: str
    name: str
    parameters: Annotated[Mapping[str, str] | None, JSON]

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        shares = read_config(nodes[self.node], job).shares
        observed = next((share.parameters for share in shares if share.name == self.name), None)
        if observed == self.parameters:
            return ""
        if observed is None:
            return _("There is no share named {name}.").format(name=self.name)
        return _("Samba reports these parameters for the share: {parameters}.").format(
            parameters="; ".join(map(" = ".join, observed.items()))
        )


@dataclass(frozen=True)
class ShareParameterIs(Check[Nodes], postcondition="share-parameter"):
    """The share has a parameter of its own with this value or, if that is None, has none."""

    node: str
    share: str
    parameter: str
    value: Annotated[str | None, JSON]

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        share = next((share for share in read_config(nodes[self.node], job).shares if share.name == self.share), None)
        if share is None:
            return _("There is no share named {name}.").format(name=self.share)
        observed = share.parameters.get(self.parameter)
        if observed == self.value:
            return ""
        text = _("Samba reports these parameters for the share: {parameters}.")
        return text.format(parameters=f"{self.parameter} = {observed or _('default')}")


@dataclass(frozen=True)
class NodeProbeSucceeds(Check[Nodes], postcondition="share-probe"):
    """The fields are those of a `Probe`."""

    node: str
    kind: str
    arguments: Annotated[Mapping[str, Any], JSON]
    advice: str

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        probe = Probe(self.kind, step.title, self.arguments, site=ProbeSite.NODE, node=self.node)
        (observed,) = probe_from_node(nodes[self.node], [probe], READ_TIMEOUT, job)
        if observed.outcome is ProbeOutcome.NOT_CHECKED:
            raise NasError(observed.detail)
        return join_sentences(f"{observed.detail or observed.failure}.", self.advice) if observed.failure else ""


@dataclass(frozen=True)
class ListedAccountsExist(NodeProbeSucceeds, precondition="share-accounts-exist"):
    def refusal(self, difference: str) -> NasError:
        return InvalidInput(difference)


@dataclass(frozen=True)
class AccountsHaveFullNames(Check[Nodes], postcondition="smb-full-names"):
    full_names: Annotated[dict[str, str], JSON]

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        stored = {account.name: account.full_name for account in read_config(nodes[step.node], job).samba_accounts}
        differing = [name for name, full_name in self.full_names.items() if stored.get(name) != full_name]
        return _("These users have another full name: {names}").format(names=", ".join(differing)) if differing else ""


@dataclass(frozen=True)
class AccountHasState(Check[Nodes], postcondition="smb-account"):
    node: str
    name: str
    state: AccountState

    def find_difference(self, nodes: Nodes, step: Step, job: Job) -> str:
        observed = AccountState.ABSENT
        for account in read_config(nodes[self.node], job).samba_accounts:
            if account.name == self.name:
                observed = AccountState.DISABLED if account.is_disabled else AccountState.ENABLED
        return "" if observed == self.state else observed.describe(self.name)
