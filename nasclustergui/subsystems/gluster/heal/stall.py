"""Explain to a waiting plan why a heal makes no progress. Runs in a worker thread."""

from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, join_sentences
from nasclustergui.core.job import Job
from nasclustergui.subsystems.gluster.heal.diagnosis import diagnose_heal
from nasclustergui.subsystems.gluster.heal.history import HealHistory
from nasclustergui.subsystems.gluster.heal.read import read_probe
from nasclustergui.subsystems.gluster.pool import Pool
from nasclustergui.subsystems.gluster.quota.blocked_heals import (
    blocked_heals_advice,
    blocked_heals_text,
    can_quota_block_heals,
)

PROBE_GAP = 3.0  # Seconds between two probes, which tell a daemon that is restarting from one that is down.


def find_stall_cause(pool: Pool, volume_name: str, job: Job) -> str:
    """Return sentences on the cause and its remedy. Raises NasError."""
    state = pool.read_full_state(job)
    volume = state.volume(volume_name)
    if volume is None:
        return ""
    history = HealHistory()
    history.record(state)
    previous_probe = read_probe(pool, volume, job)
    job.sleep(PROBE_GAP)
    probe = read_probe(pool, volume, job)
    worst = diagnose_heal(volume, state, history.for_volume(volume), probe=probe, previous_probe=previous_probe)[0]
    if worst.severity >= Severity.UNKNOWN:
        return join_sentences(worst.title, worst.text, *worst.advice)
    if can_quota_block_heals(volume, state):
        return join_sentences(blocked_heals_text(), blocked_heals_advice(volume))
    return _("No cause was found. Large files take time; otherwise see /var/log/glusterfs/glustershd.log on the nodes.")
