"""Plan to take all rights for “other” from a share's files."""

from collections.abc import Iterator, Sequence

from nasclustergui.core.command import Command
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, summarize_names
from nasclustergui.core.plan import Consequence, Plan, Risk, Step
from nasclustergui.core.postcondition import command_succeeds
from nasclustergui.core.recipe import rebuildable_from_fresh_state
from nasclustergui.subsystems.share.access.logins import BypassingLogin, bypassing_logins
from nasclustergui.subsystems.share.config.closing import closed_masks, has_common_group, nested_names
from nasclustergui.subsystems.share.guards import require_admin_node, require_registry_share
from nasclustergui.subsystems.share.model.nodes import ShareNode
from nasclustergui.subsystems.share.model.share_spec import COMMON_GROUP
from nasclustergui.subsystems.share.model.shares import SmbShare
from nasclustergui.subsystems.share.model.state import DRIVER, ShareState
from nasclustergui.subsystems.share.permissions.commands import acl_command
from nasclustergui.subsystems.share.permissions.plans import long_job_notice
from nasclustergui.subsystems.share.samba.account_steps import membership_step
from nasclustergui.subsystems.share.samba.steps import share_parameter_step, smbd_message_steps
from nasclustergui.subsystems.share.storage.acl_storage import share_storage, storage_nodes


@rebuildable_from_fresh_state
def plan_close_to_others(state: ShareState, name: str, cluster: str) -> Plan:
    """It can be repeated for files that were added by other routes. Raises InvalidInput or NotFound."""
    share = require_registry_share(state, name)
    _require_closable(state, share)
    node = require_admin_node(state).name
    steps = [share_parameter_step(node, share, parameter, value) for parameter, value in closed_masks(share).items()]
    steps += smbd_message_steps(state, _("Reload Samba's configuration"), "reload-config")
    logins = [login for login in bypassing_logins(state) if login.share == share.name]
    members = (login for login in logins if not login.is_primary_group)
    steps += (membership_step(login.node, COMMON_GROUP, login.user, is_member=False) for login in members)
    steps.append(_closing_step(storage_nodes(state, share)[0], share))
    text = _(
        "That includes NFS clients and programs on the nodes. The share's users keep what the group “{group}” may do, "
        "so they can lose access to files of other groups."
    )
    return Plan(
        title=_("Close share {name} to others").format(name=share.name),
        cluster=cluster,
        steps=tuple(steps),
        consequences=(
            Consequence(
                Severity.WARN,
                _("Whoever relies on the rights for others loses access"),
                text.format(group=COMMON_GROUP),
            ),
            *_login_consequences(logins),
            long_job_notice(),
            Consequence(Severity.INFO, _("Snapshots, backups and files with several hard links keep their modes")),
        ),
        undo_text=_("The earlier permissions of the contents are not saved."),
        cancel_effect_text=_("What has been changed stays so. Run the plan again to finish."),
        confirmation_name=share.name,
        locked_resources=("share/smb", f"share/permissions/{share.volume}"),
        icon="shield",
    )


def _login_consequences(logins: Sequence[BypassingLogin]) -> Iterator[Consequence]:
    if names := summarize_names(login.user for login in logins if not login.is_primary_group):
        title = _("Removed from the group “{group}” on the nodes: {names}").format(group=COMMON_GROUP, names=names)
        yield Consequence(Severity.WARN, title, _("This applies to all files of that group, from their next login on."))
    if names := summarize_names(login.user for login in logins if login.is_primary_group):
        title = _("These accounts on the nodes keep their access: {names}").format(names=names)
        yield Consequence(Severity.WARN, title, _("Give them another primary group with “usermod --gid”."))


def _require_closable(state: ShareState, share: SmbShare) -> None:
    hint = _("Change the permissions of its folders instead.")
    if not has_common_group(share):
        raise InvalidInput(_("The users of this share may depend on the rights for others."), hint=hint)
    if nested := nested_names(state, share):
        text = _("The share contains other shares or exports: {names}.")
        raise InvalidInput(text.format(names=summarize_names(nested)), hint=hint)
    if share.refuses_programs:  # The file modes are how such a share is recognised.
        text = _("The share still has the file modes of an earlier release.")
        raise InvalidInput(text, hint=_("Allow programs on the Shares page, or with “share allow-programs”."))


def _closing_step(node: ShareNode, share: SmbShare) -> Step:
    is_closed = command_succeeds(
        _("Others cannot read or change {path}").format(path=share.path),
        Command(("find", "-H", share.path, "-maxdepth", "0", "-perm", "/o=rw")),
        expected_output="",
    )
    return Step(
        title=_("Remove the rights for others from all folders, files and recycle bins"),
        node=node.name,
        command=acl_command("close", share_storage(node, share), ""),
        driver=DRIVER,
        risk=Risk.DESTRUCTIVE,
        undo_text=_("Cannot be undone"),
        postconditions=(is_closed,),
    )
