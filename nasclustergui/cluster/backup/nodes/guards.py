"""The reasons to refuse a restore of the nodes. Each function raises InvalidInput. No I/O."""

from collections.abc import Collection, Mapping

from nasclustergui.cluster.backup.model import ClusterBackup, SavedNode
from nasclustergui.cluster.backup.nodes.model import BEGUN, FINISHED, INCOMPLETE, MachineFacts
from nasclustergui.cluster.backup.read import os_release
from nasclustergui.cluster.setup.checks.model import MachineSurvey
from nasclustergui.core.errors import AlreadyInEffect, InvalidInput
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.profile import Profile
from nasclustergui.core.profile_nodes import require_node

_SERVICES_THAT_NAME_INTERFACES = ("samba", "balancer")
_SERVICES_THAT_NAME_HOSTS = ("ceph", "consul", "drbd", "k3s")


def choose_nodes(backup: ClusterBackup, profile: Profile, without: Collection[str]) -> list[str]:
    """Return the nodes to restore, which must be a majority."""
    names = [node.name for node in backup.profile.nodes]
    if differing := {node.name for node in profile.nodes}.symmetric_difference(names):
        text = _("The profile and the backup differ in these nodes: {nodes}.")
        raise InvalidInput(text.format(nodes=summarize_names(sorted(differing))), hint=other_backup_advice())
    for name in without:
        require_node(profile, name)
    for gap in backup.gaps:
        if gap.node and gap.node not in without:
            hint = _("Use another backup, or restore the cluster without {node} and rebuild that afterwards.")
            raise InvalidInput(gap.text, hint=hint.format(node=gap.node))
    chosen = [name for name in names if name not in without]
    if 2 * len(chosen) <= len(names):
        raise InvalidInput(_("More than half of the nodes must be restored."))
    return chosen


def other_backup_advice() -> str:
    return _("Use a newer backup. If there is none, restore this workstation first, and replace its files.")


def require_lost_cluster(machines: Mapping[str, MachineFacts]) -> None:
    """Accept only fresh machines, or those of an unfinished restore of this backup."""
    all_have_begun = all(BEGUN in machine.done for machine in machines.values())
    if all_have_begun and all(FINISHED in machine.done for machine in machines.values()):
        if any(INCOMPLETE in machine.done for machine in machines.values()):
            hint = _("The audit log names what was left out. Restore that by hand, as the manual describes.")
            raise InvalidInput(_("This backup has already been restored, but not completely."), hint=hint)
        raise AlreadyInEffect(_("This backup has already been restored. Nothing was changed."))
    if not all_have_begun:
        for name, machine in machines.items():
            require_unused(name, machine)


def require_unused(name: str, machine: MachineFacts) -> None:
    if machine.services_in_use:
        text = _("{node} is still configured ({services}), and a restore would overwrite that.")
        hint = _("While the cluster lives, bring each reinstalled node back with “nasclustergui node rebuild NAME”.")
        raise InvalidInput(text.format(node=name, services=", ".join(machine.services_in_use)), hint=hint)


def require_same_system(survey: MachineSurvey, saved: SavedNode) -> None:
    """The files are restored as they are, so they must suit the machine."""
    if os_release(survey) != saved.os_release:
        text = _("{node} runs {system}, but its backup is from {former}.")
        text = text.format(node=survey.name, system=survey.inspection.os_name, former=saved.os_name)
        raise InvalidInput(text, hint=_("Install that release, and upgrade after the restore."))
    hint = _("Configure its network as it was before.")
    address = survey.find_interface_address(saved.address)
    if address is None:
        text = _("{node} lacks its former address {address}.")
        raise InvalidInput(text.format(node=survey.name, address=saved.address), hint=hint)
    if address.interface != saved.interface and any(key in saved.services for key in _SERVICES_THAT_NAME_INTERFACES):
        text = _("The floating addresses of {node} need the interface {former}, which is now called {name}.")
        raise InvalidInput(text.format(node=survey.name, former=saved.interface, name=address.interface), hint=hint)


def require_same_hostname(name: str, machine: MachineFacts, saved: SavedNode) -> None:
    """The plan only sets a host name that is the node's name."""
    is_needed = not saved.uses_node_name and any(key in saved.services for key in _SERVICES_THAT_NAME_HOSTS)
    if is_needed and saved.hostnames and machine.base.system.hostnames.isdisjoint(saved.hostnames):
        text = _("{node} lacks its former host name {name}.").format(node=name, name=saved.hostnames[0])
        raise InvalidInput(text, hint=_("Configure its network as it was before."))
