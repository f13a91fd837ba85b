"""The command that waits for a resync or verification. It changes nothing and takes no cluster lock."""

from argparse import Namespace
from functools import partial

from nasclustergui.console.exit_codes import Exit
from nasclustergui.console.job_runner import run_query
from nasclustergui.console.table import print_result
from nasclustergui.console.terminal import print_stderr
from nasclustergui.core.errors import InvalidInput
from nasclustergui.core.i18n import _
from nasclustergui.core.job import Job
from nasclustergui.session.session import Session
from nasclustergui.subsystems.drbd.driver import POLL_SECONDS
from nasclustergui.subsystems.drbd.guards import require_synced_replicas
from nasclustergui.subsystems.drbd.manager import DrbdManager
from nasclustergui.subsystems.drbd.model import Resource
from nasclustergui.subsystems.drbd.status_text import resource_json, resources_table
from nasclustergui.subsystems.drbd.subsystem import DRBD
from nasclustergui.subsystems.drbd.sync.plans import pausing_nodes


def wait(session: Session, options: Namespace) -> Exit:
    read = partial(_read_when_idle, session.require_manager(DRBD), options.resource)
    resource = run_query(session, _("Read the DRBD resources"), read)
    print_result(options, resource_json(resource), resources_table([resource]))
    try:
        require_synced_replicas(resource)
    except InvalidInput:
        return Exit.FAILED
    if resource.incomplete_verifications:
        print_stderr(_("The last verification ended before it had compared all blocks. Verify the resource again."))
        return Exit.FAILED
    return Exit.FAILED if resource.out_of_sync_bytes else Exit.OK


def _read_when_idle(manager: DrbdManager, name: str, job: Job) -> Resource:
    """Return the resource once it has been idle twice in a row, as a resync starts just after a connection."""
    was_idle = False
    while True:
        resource = manager.read_fresh(job).resource(name)
        states = [volume.replication for volume in resource.peer_volumes]
        is_syncing = any(state.is_resyncing for state in states) and not pausing_nodes(resource)
        is_idle = not is_syncing and not resource.is_verifying
        if is_idle and was_idle:
            return resource
        was_idle = is_idle
        job.sleep(POLL_SECONDS)
