"""The dialogs for permissions, for adopting shares and for removing clustered SMB, after they have read the nodes."""

from collections.abc import Iterator

from PySide6.QtWidgets import QDialog, QWidget

from nasclustergui.subsystems.share.adoption.dialogs import AdoptExportsDialog, AdoptShareDialog
from nasclustergui.subsystems.share.model.permissions import AclEntry, ShareLogin, UserIdentity
from nasclustergui.subsystems.share.permissions.dialogs import EffectiveAccessDialog, PermissionsDialog
from nasclustergui.subsystems.share.permissions.effective_access import effective_access
from nasclustergui.subsystems.share.permissions.share_rules import ShareRules
from nasclustergui.subsystems.share.removal.dialogs import RemoveSmbDialog
from nasclustergui.ui.dialogs.form import DialogContext
from nasclustergui.ui.jobs.background_reader import BackgroundReader
from tests.plans.share_adoption import IN_FILE, NFS_FILES, SAMBA_FILES
from tests.plans.share_permissions import POSIX_FOLDER, SALES_SID, WINDOWS_FOLDER
from tests.plans.smb_setup import TWO_MEMBERS
from tests.support.nfs import NOT_SET_UP
from tests.support.shares import NODE, PROFILE, share


def share_permission_dialogs(window: QWidget) -> Iterator[QDialog]:
    context = DialogContext(NOT_SET_UP, PROFILE, window, BackgroundReader())
    for folder in (POSIX_FOLDER, WINDOWS_FOLDER):
        editor = PermissionsDialog(context, "sales")
        editor.show_folder(folder)
        yield editor
    user = UserIdentity("alice", frozenset({SALES_SID, "group:100"}))
    login = ShareLogin(user, share_acl=(AclEntry(SALES_SID, 0x1200A9),))
    rules = ShareRules(share("sales", common_group=False), NODE, user.name)
    explanation = EffectiveAccessDialog(context, "sales")
    explanation.show_access(effective_access(rules, login, WINDOWS_FOLDER))
    yield explanation
    for form, facts in (
        (AdoptShareDialog(context._replace(state=IN_FILE), "scans"), SAMBA_FILES),
        (AdoptExportsDialog(context), NFS_FILES),
        (RemoveSmbDialog(context), TWO_MEMBERS),
    ):
        form.show_facts(facts)
        yield form
