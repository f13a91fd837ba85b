"""The plans that bring this workstation's profile up to date, and that write the node list. No I/O."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.plan import Consequence, Plan, Step, bullet_list
from nasclustergui.core.profile import NodeService, Profile
from nasclustergui.core.profile_validation import validate_profile
from nasclustergui.session.node_list.changes import ChangeKind, NodeChange, key_fingerprints
from nasclustergui.session.node_list.read import endpoint_host
from nasclustergui.session.node_list.steps import trust_step
from nasclustergui.session.profile_driver import parse_profile_edit, profile_step


def plan_update_profile(profile: Profile, changes: Sequence[NodeChange]) -> Plan:
    """Plan to apply the changes on this workstation. Raises AlreadyInEffect if there are none, or InvalidInput."""
    if not changes:
        raise AlreadyInEffect(_("The cluster's node list has no change that the profile lacks."))
    with_keys = [change for change in changes if change.known_hosts_name]
    edits = [step for change in changes for step in _profile_steps(profile, change)]
    edits += _endpoint_steps(profile, changes)
    _require_valid_result(profile, edits)
    descriptions = bullet_list(change.description for change in changes)
    consequences = [Consequence(Severity.INFO, _("Only this workstation is changed"), descriptions)]
    if with_keys:
        keys = (f"{change.entry.name}: {', '.join(key_fingerprints(change.entry))}" for change in with_keys)
        title = _("These host keys are trusted on the word of the other nodes")
        consequences.insert(0, Consequence(Severity.WARN, title, bullet_list(keys)))
    return Plan(
        title=_("Update the profile from the cluster's node list"),
        cluster=profile.name,
        steps=(*(trust_step(change.known_hosts_name, change.entry.host_keys) for change in with_keys), *edits),
        consequences=tuple(consequences),
        undo_text=_("Edit the profile."),
        locked_resources=("node",),
        takes_cluster_lock=False,
        icon="refresh-cw",
    )


def plan_node_list_step(profile: Profile, step: Step) -> Plan:
    return Plan(title=step.title, cluster=profile.name, steps=(step,), locked_resources=("node",), icon="server")


def _profile_steps(profile: Profile, change: NodeChange) -> Iterator[Step]:
    old = change.node.name
    entry = change.entry
    addition_title = _("Add {node} to the profile").format(node=entry.name)
    match change.kind:
        case ChangeKind.REMOVED:
            yield profile_step(_("Remove {node} from the profile").format(node=old), "node", "remove", old)
        case ChangeKind.RENAMED:
            title = _("Replace {old} by {new} in the profile").format(old=old, new=entry.name)
            yield profile_step(title, "node-name", old, entry.name)
        case ChangeKind.REPLACED:
            yield profile_step(addition_title, "copy-node", old, entry.name, entry.host)
            title = _("Put {node} in the place of {former} in the profile").format(node=entry.name, former=old)
            yield profile_step(title, "replace-node", old, entry.name)
        case ChangeKind.MOVED:
            title = _("Replace {old} by {new} in the profile").format(old=change.node.host, new=entry.host)
            yield profile_step(title, "node-address", change.node.host, entry.host)
        case ChangeKind.ADDED:
            yield profile_step(addition_title, "add-node", entry.name, entry.host, entry.rack)
            for service in NodeService:
                if service in entry.services and profile.service(service).nodes:
                    title = _("List {node} in the profile's section “{section}”")
                    yield profile_step(title.format(node=entry.name, section=service), service.value, "add", entry.name)


def _endpoint_steps(profile: Profile, changes: Sequence[NodeChange]) -> Iterator[Step]:
    """Add the new machines' etcd endpoints, and remove those of the machines that are gone, except the last."""
    if not profile.etcd.endpoints:
        return
    arrivals = [change.entry for change in changes if change.kind in (ChangeKind.ADDED, ChangeKind.REPLACED)]
    listed = [entry.etcd_endpoint for entry in arrivals if entry.etcd_endpoint]
    gone = {change.node.host.lower() for change in changes if change.kind in (ChangeKind.REMOVED, ChangeKind.REPLACED)}
    gone -= {change.entry.host.lower() for change in changes if change.kind is not ChangeKind.REMOVED}
    for url in listed:
        if url not in profile.etcd.endpoints:
            yield profile_step(_("Add the etcd endpoint {url} to the profile").format(url=url), "endpoint", "add", url)
    for url in profile.etcd.endpoints:
        if endpoint_host(url) in gone:
            title = _("Remove the etcd endpoint {url} from the profile").format(url=url)
            yield profile_step(title, "endpoint", "remove", url)


def _require_valid_result(profile: Profile, edits: Sequence[Step]) -> None:
    """Refuse changes that cannot be made one after the other, such as those of two nodes that swapped addresses."""
    try:
        for step in edits:
            profile = parse_profile_edit(step.command.argv[2:])(profile)
            validate_profile(profile)
    except InvalidInput as error:
        text = join_sentences(_("The changes of the node list do not fit this profile."), str(error))
        raise InvalidInput(text, hint=_("Edit the profile, or ask another administrator for theirs.")) from error
