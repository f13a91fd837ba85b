"""Fetch the secret of a key that a plan has just created."""

from nasclustergui.core.errors import NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.subsystems.ceph.manager import CephManager
from nasclustergui.subsystems.ceph.model import CephState
from nasclustergui.subsystems.ceph.s3.checks import KeyPresent
from nasclustergui.subsystems.ceph.s3.client_settings import ClientAccess, client_access
from nasclustergui.subsystems.ceph.s3.read import ObjectStoreReader
from nasclustergui.subsystems.ceph.s3.validation import require_zone


def read_new_access(manager: CephManager, state: CephState, key: KeyPresent, cluster: str, job: Job) -> ClientAccess:
    """Return the client settings with the secret. `state` is the one from which the plan was made."""
    try:
        reader = ObjectStoreReader(manager.nodes[state.admin_node], state.profile, job)
        secret = reader.secret_key(require_zone(state), key.user, key.key_id)
    except NasError as error:
        text = _("The key {key} was created, but its secret could not be read.").format(key=key.key_id)
        raise NasError(text, hint=_("Rotate the key."), details=f"{error}\n{error.details}") from error
    return client_access(state, cluster, key.user, key_id=key.key_id, secret=secret)
