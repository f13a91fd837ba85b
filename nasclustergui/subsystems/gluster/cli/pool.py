"""Helpers shared by the `gluster` commands: blocking queries of the pool, and lookups by name."""

from argparse import Namespace
from collections.abc import Callable, Collection

from nasclustergui.console.job_runner import run_without_progress
from nasclustergui.core.errors import AlreadyInEffect, NotFound
from nasclustergui.core.i18n import _
from nasclustergui.core.text import printable
from nasclustergui.session.session import Session
from nasclustergui.subsystems.gluster.model import GlusterState, Volume
from nasclustergui.subsystems.gluster.subsystem import GLUSTER


def run_query[T](session: Session, read: Callable[..., T], *args: object) -> T:
    """Call a feature's read function with the pool, `args` and a job, and wait for its result."""
    return run_without_progress("", lambda job: read(session.require_manager(GLUSTER).pool, *args, job))


def read_pool(session: Session) -> GlusterState:
    """Read the peers and volumes, including the brick status."""
    return run_without_progress("", session.require_manager(GLUSTER).pool.read_full_state)


def read_pool_without_status(session: Session) -> GlusterState:
    """Read the peers and volumes without glusterd's lock, and so without brick status, tasks and sizes."""
    return run_without_progress("", session.require_manager(GLUSTER).pool.read_volumes_and_peers)


def read_pool_and_volume(session: Session, options: Namespace) -> tuple[GlusterState, Volume]:
    """Read the pool and return it with the volume named on the command line."""
    state = read_pool(session)
    return state, require_volume(state, options.name)


def require_volume(state: GlusterState, name: str) -> Volume:
    """Return the named volume. Raises NotFound with a hint that lists the existing ones."""
    volume = state.volume(name)
    if volume is None:
        names = ", ".join(volume.name for volume in state.volumes)
        hint = _("Available: {names}.").format(names=names) if names else _("The pool has no volumes.")
        raise NotFound(_("Volume “{name}” does not exist.").format(name=printable(name)), field="name", hint=hint)
    return volume


def raise_if_brick_change_already_applied(
    options: Namespace, volume: Volume, to_add: Collection[str] = (), to_remove: Collection[str] = ()
) -> None:
    """With `--ensure`, raise AlreadyInEffect if all bricks to add are present and all bricks to remove are absent."""
    names = {brick.name for brick in volume.bricks}
    if options.ensure and (to_add or to_remove) and names.issuperset(to_add) and names.isdisjoint(to_remove):
        text = _("Volume {volume} already has the requested bricks.")
        raise AlreadyInEffect(text.format(volume=volume.name), field="bricks")
