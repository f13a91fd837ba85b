"""The profile of a cluster that is set up: how it follows from the description, and how it is saved."""

from dataclasses import replace
from pathlib import Path

from nasclustergui.cluster.setup.description import ClusterDescription
from nasclustergui.core.errors import NameTaken
from nasclustergui.core.i18n import _
from nasclustergui.core.profile import NodeRole, Profile
from nasclustergui.local import profiles
from nasclustergui.local.profile_edit import edit_profile_file


def profile_from_description(description: ClusterDescription, existing: Profile | None) -> Profile:
    """Return the profile without its etcd settings.

    With a virtual IP, the managers run HAProxy. A cluster that has HAProxy nodes gains only its new managers.
    """
    balancers = [machine.name for machine in description.managers] if description.services.virtual_ip else []
    if existing is not None and existing.balancers:
        balancers = [name for name in balancers if existing.node(name) is None]
    return replace(description.ssh_only_profile, balancers=tuple(balancers), gluster=description.uses_gluster)


def with_current_roles(description: ClusterDescription, existing: Profile) -> ClusterDescription:
    """Take the roles from the profile, because a node may have been promoted or demoted since it was set up."""
    roles = {node.name: NodeRole(node.role) for node in existing.nodes if node.role}
    machines = tuple(replace(machine, role=roles.get(machine.name, machine.role)) for machine in description.machines)
    return replace(description, machines=machines)


def merge_profiles(existing: Profile, addition: Profile) -> Profile:
    """Add the missing nodes and HAProxy nodes to a profile, and keep all of its settings.

    Raises NameTaken if the two describe different clusters.
    """
    hosts = {node.name: node.host for node in existing.nodes}
    shared = [node for node in addition.nodes if node.name in hosts]
    if not shared or any(node.host != hosts[node.name] for node in shared):
        text = _("The profile “{name}” belongs to a cluster with other machines: {machines}.")
        machines = ", ".join(f"{name} ({host})" for name, host in hosts.items())
        hint = _("Choose another name for a new cluster. To extend this one, use the names and hosts of its profile.")
        raise NameTaken(text.format(name=existing.name, machines=machines), field="name", hint=hint)
    nodes = (*existing.nodes, *(node for node in addition.nodes if node.name not in hosts))
    balancers = tuple(dict.fromkeys((*existing.balancers, *addition.balancers)))
    return replace(existing, nodes=nodes, balancers=balancers)


def find_profile_file(name: str) -> Path | None:
    """Return the file of the profile with this name, if there is one. Raises InvalidInput if there are several."""
    names = (stored.profile.name if stored.profile else stored.path.stem for stored in profiles.list_profiles())
    return profiles.find_profile(name) if name in names else None


def save_merged_profile(profile: Profile, file: Path | None = None) -> Path:
    """Save a new profile, or merge it into `file` or the stored one of the same name. Raises InvalidInput."""
    file = file or find_profile_file(profile.name)
    if file is None:
        return profiles.save_profile(profile)
    edit_profile_file(file, lambda existing: merge_profiles(existing, profile))
    return file
