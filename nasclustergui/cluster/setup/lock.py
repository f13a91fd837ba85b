"""Allow one setup per cluster on this workstation. A new cluster has no etcd for the cluster lock yet."""

from contextlib import ExitStack

from nasclustergui.cluster.setup.drafts import draft_path
from nasclustergui.core.errors import LockHeld, NasError
from nasclustergui.core.i18n import _
from nasclustergui.core.os_errors import os_error_text
from nasclustergui.local.files import file_lock, make_private_dir


def acquire_setup_lock(cluster: str, wait_seconds: float = 0.0) -> ExitStack:
    """Hold the lock until the result is closed or the process ends. Raises LockHeld or another NasError.

    Take it before reading the machines, because another run would make the plan outdated.
    """
    path = draft_path(cluster).with_suffix(".lock")
    lock = ExitStack()
    try:
        make_private_dir(path.parent)
        lock.enter_context(file_lock(path, wait_seconds))
    except TimeoutError:
        text = _("Another setup of cluster {name} is in progress on this workstation.").format(name=cluster)
        hint = _("Let it finish, or stop it in its terminal or close its wizard. Then try again.")
        raise LockHeld(text, hint=hint) from None
    except OSError as error:
        text = _("{file} could not be written: {reason}").format(file=path, reason=os_error_text(error))
        raise NasError(text) from error
    return lock
