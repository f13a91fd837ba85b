"""The probe for a share's `preexec` command, whose failure makes Samba refuse the connection."""

from __future__ import annotations

import os
import re

from probe_files import become_user
from probe_programs import last_line, run_program
from probe_runner import BAD_RESPONSE, Deadline, ProbeFailure


def check(deadline: Deadline, share: str, parameter: str, path: str, user: list[int] | None) -> None:
    """Check that the command's program exists. With a `user` (ID and group IDs), also run it as Samba would.

    The command is read from this node's own configuration, and is not run if it depends on the client.
    """
    query = run_program(deadline, ["testparm", "-s", f"--section-name={share}", f"--parameter-name={parameter}"])
    command = os.fsdecode(query.stdout).strip().replace("%S", share).replace("%P", path)
    if query.returncode or not command:
        return
    program = re.match(r"/[\w./+-]+(?=\s|$)", command)
    if program and not re.search("[;|]", command) and not os.access(program[0], os.X_OK):
        raise ProbeFailure(BAD_RESPONSE, f"{program[0]} is missing or not executable")
    if user and "%" not in command:
        become_user(user[0], user[1:])
        result = run_program(deadline, ["sh", "-c", command])
        if result.returncode:
            raise ProbeFailure(BAD_RESPONSE, f"{command}: {last_line(result)}")
