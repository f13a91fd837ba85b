"""The application's command line with longer time limits, for a node whose processor is emulated.

Run it as `python -m tests.lab.patient_program`. With the usual limits, such a node counts as overloaded, and the reboot
check rightly refuses it. The limits of the programs that are installed on the nodes are not changed.
"""

import re
import sys
from dataclasses import replace
from importlib import import_module

from nasclustergui.__main__ import main
from nasclustergui.core.command import Command, Result
from nasclustergui.core.job import Job

PATIENT_PROGRAM = (sys.executable, "-m", "tests.lab.patient_program")
SLOWDOWN = 10
# A module comes before those that import its constant.
LIMITS = (
    ("remote.ssh.connect", "HANDSHAKE_TIMEOUT"),
    ("remote.ssh.link", "KEEPALIVE_TIMEOUT"),
    ("session.probes.round", "FIRST_TIMEOUT"),
    ("session.probes.round", "RETRY_TIMEOUT"),
    ("session.session", "CONNECT_TIMEOUT"),
    ("subsystems.share.query", "READ_TIMEOUT"),
    ("subsystems.backup.manager", "READ_TIMEOUT"),
    ("cluster.impact.engine", "MAX_READING_AGE_SECONDS"),
    ("subsystems.gluster.inspection.watch", "ONE_OFF_TIMEOUT"),
    ("cli.check", "DEFAULT_TIMEOUT"),
)


def extend_time_limits() -> None:
    for module_name, constant in LIMITS:
        module = import_module(f"nasclustergui.{module_name}")
        setattr(module, constant, SLOWDOWN * getattr(module, constant))

    from nasclustergui.remote.ssh.node import SshNode

    run_with_timeout = SshNode._run_with_timeout

    def run_patiently(node: SshNode, command: Command, job: Job | None) -> Result:
        return run_with_timeout(node, replace(command, timeout=command.timeout and SLOWDOWN * command.timeout), job)

    SshNode._run_with_timeout = run_patiently  # type: ignore[method-assign,assignment]


def extend_disk_survey_limit() -> None:
    """The survey's script has a limit of its own, after which it reports that a disk cannot be read."""
    from nasclustergui.machines.block_devices import read

    command = read.survey_command()
    shell, option, script, *arguments = command.argv
    (seconds,) = re.findall(r"\btimeout (\d+)", script)
    script = script.replace(f"timeout {seconds}", f"timeout {SLOWDOWN * int(seconds)}")
    read.survey_command = lambda: replace(command, argv=(shell, option, script, *arguments))


if __name__ == "__main__":
    extend_time_limits()
    extend_disk_survey_limit()
    main()
