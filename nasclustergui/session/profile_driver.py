"""Runs the `nasclustergui profile …` steps of plans, which edit the cluster's profile on this workstation."""

import shlex
from collections.abc import Callable
from dataclasses import dataclass, replace

from nasclustergui.core.check import Check
from nasclustergui.core.command import Command, Result
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.ip_addresses import is_ip_address
from nasclustergui.core.job import Job
from nasclustergui.core.plan import Risk, Step
from nasclustergui.core.postcondition import Postcondition
from nasclustergui.core.profile import (
    NodeService,
    Profile,
    with_balancer,
    with_etcd_endpoint,
    with_role,
    with_service_nodes,
    without_etcd_endpoint,
    without_node,
)
from nasclustergui.core.profile_nodes import (
    with_added_node,
    with_changed_address,
    with_copied_node,
    with_renamed_node,
    with_replaced_node,
)
from nasclustergui.core.store_kind import StoreKind, with_cluster_store
from nasclustergui.core.stored import stored_as
from nasclustergui.execution.checks import BaseDriver, CheckTable

ProfileEdit = Callable[[Profile], Profile]


class ProfileDriver(BaseDriver):
    """Runs the plan steps that edit the profile file; see `execution.driver.Driver`."""

    runs_on_workstation = True
    check_table = CheckTable(__name__)

    def __init__(self, change: Callable[[ProfileEdit], None], stored: Callable[[], Profile] | None = None) -> None:
        """`change` applies an edit to the active profile and its file, and may raise InvalidInput.

        `stored` reads the file back.
        """
        self._apply_edit = change
        self.read_stored = stored

    def run(self, node: str, command: Command, job: Job) -> Result:
        self._apply_edit(parse_profile_edit(command.argv[2:]))
        return Result(0, stdout="")


@stored_as(arguments="words")
@dataclass(frozen=True)
class ProfileReflects(Check[ProfileDriver], postcondition="reflects"):
    """Applying the edit to the stored profile again would change nothing."""

    arguments: str

    def find_difference(self, driver: ProfileDriver, step: Step, job: Job) -> str:
        assert driver.read_stored is not None
        profile = driver.read_stored()
        if parse_profile_edit(tuple(shlex.split(self.arguments)))(profile) == profile:
            return ""
        return _("The profile file does not contain the change “{change}”.").format(change=self.arguments)


def profile_step(title: str, *arguments: str, risk: Risk = Risk.SAFE, undo_text: str = "") -> Step:
    """Return a verified step that runs `nasclustergui profile` with the arguments."""
    command = Command(("nasclustergui", "profile", *arguments), needs_root=False)
    step = Step(title, node="", command=command, driver="profile", risk=risk, undo_text=undo_text)
    return with_profile_postconditions(step)


def with_profile_postconditions(step: Step) -> Step:
    """Add postconditions for the command and the undo command of a profile step."""
    undo = [_profile_reflects(step.undo_command)] if step.undo_command is not None else []
    return step.with_postconditions(_profile_reflects(step.command), after_undo=undo)


def _profile_reflects(command: Command) -> Postcondition:
    arguments = shlex.join(command.argv[2:])
    description = _("The profile file contains the change “{change}”").format(change=arguments)
    return ProfileReflects(arguments).as_postcondition(description, timeout=2.0)


def parse_profile_edit(arguments: tuple[str, ...]) -> ProfileEdit:
    """Return the edit that the arguments of `nasclustergui profile` describe. Raises InvalidInput."""
    match arguments:
        case ("endpoint", "add", url):
            return lambda profile: with_etcd_endpoint(profile, url)
        case ("endpoint", "remove", url):
            return lambda profile: without_etcd_endpoint(profile, url)
        case ("balancer", "add", node):
            return lambda profile: with_balancer(profile, node)
        case (service, "add", node) if service in tuple(NodeService):
            return lambda profile: _with_service_node(profile, NodeService(service), node)
        case ("share", "remove", node):
            return lambda profile: with_service_nodes(
                profile, NodeService.SHARE, (name for name in profile.share.nodes if name != node)
            )
        case ("store", store) if store in tuple(StoreKind):
            return lambda profile: with_cluster_store(profile, StoreKind(store))
        case ("round-trips", "on" | "off" as setting):
            return lambda profile: replace(profile, round_trips=setting == "on")
        case ("node-address", old, new) if is_ip_address(old) and is_ip_address(new):
            return lambda profile: with_changed_address(profile, old, new)
        case ("node-name", old, new):
            return lambda profile: with_renamed_node(profile, old, new)
        case ("role", node, role):
            return lambda profile: with_role(profile, node, role)
        case ("node", "remove", node):
            return lambda profile: without_node(profile, node)
        case ("add-node", node, host, rack):
            return lambda profile: with_added_node(profile, node, host, rack)
        case ("copy-node", old, new, host):
            return lambda profile: with_copied_node(profile, old, new, host)
        case ("replace-node", old, new):
            return lambda profile: with_replaced_node(profile, old, new)
    raise InvalidInput(_("“{command}” is not supported.").format(command=" ".join(arguments)))


def _with_service_node(profile: Profile, service: NodeService, node: str) -> Profile:
    return with_service_nodes(profile, service, dict.fromkeys((*profile.service(service).nodes, node)))
