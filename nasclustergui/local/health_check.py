"""Checks the health of a cluster that is not open.

The check runs in a process of its own (`cli.health_probe`). It therefore shares neither passwords nor the playback
clock with the window, does not slow it down, and can always be stopped.
"""

import json
import os
import subprocess
from pathlib import Path
from tempfile import TemporaryFile

from nasclustergui.core.cluster_health import ClusterHealth
from nasclustergui.core.errors import NasError
from nasclustergui.core.events import Severity
from nasclustergui.core.i18n import _, language
from nasclustergui.core.job import Job
from nasclustergui.core.units import format_duration
from nasclustergui.local.new_instance import application_command

TIMEOUT = 45.0


def check_health(profile_file: Path, job: Job) -> ClusterHealth:
    """Read the cluster once. Runs in a worker thread. Raises NasError or Cancelled."""
    arguments = ["--cluster", str(profile_file), "--language", language(), "status", "--json", "--health-probe"]
    try:
        output = _run([*application_command(), *arguments], job)
    except subprocess.TimeoutExpired as error:
        raise NasError(
            _("The cluster could not be read within {time}.").format(time=format_duration(TIMEOUT))
        ) from error
    except OSError as error:
        raise NasError(_("The check could not be started."), details=str(error)) from error
    job.raise_if_cancelled()
    try:
        data = json.loads(output)
        if "error" in data:
            raise NasError(data["error"], hint=data["hint"])
        return ClusterHealth(**data | {"severity": Severity(data["severity"])})
    except (ValueError, KeyError, TypeError) as error:
        raise NasError(_("The check ended without a result."), details=output.decode(errors="replace")) from error


def _run(command: list[str], job: Job) -> bytes:
    """Run the command without a terminal, so that an `ssh` in a ProxyCommand cannot prompt either."""
    with TemporaryFile() as output:  # Not a pipe, which a ProxyCommand could keep open
        process = subprocess.Popen(
            command,
            stdin=subprocess.DEVNULL,
            stdout=output,
            stderr=subprocess.DEVNULL,
            env=os.environ | {"SSH_ASKPASS_REQUIRE": "never"},
            start_new_session=True,
        )
        stop_watching = job.on_cancel(process.kill)
        try:
            process.wait(TIMEOUT)
        finally:
            stop_watching()
            process.kill()
            process.wait()
        output.seek(0)
        return output.read()
