"""Probes that run a service's own client program on a node."""

from __future__ import annotations

import subprocess

from probe_runner import BAD_RESPONSE, CANNOT_RUN, NO_RESPONSE, Deadline, ProbeFailure


def run_program(deadline: Deadline, argv: list[str], stdin: bytes = b"") -> subprocess.CompletedProcess[bytes]:
    """Run a program, and kill it at the deadline. Raises ProbeFailure if it cannot be started or does not end."""
    try:
        return subprocess.run(argv, input=stdin, capture_output=True, timeout=deadline.remaining(), check=False)
    except subprocess.TimeoutExpired:
        raise ProbeFailure(NO_RESPONSE) from None
    except OSError as error:
        raise ProbeFailure(CANNOT_RUN, f"{argv[0]}: {error.strerror}") from None


def last_line(result: subprocess.CompletedProcess[bytes]) -> str:
    """Return the last line of a program's errors, or else of its output."""
    lines = (result.stderr.strip() or result.stdout.strip()).decode(errors="replace").splitlines()
    return lines[-1] if lines else f"exit status {result.returncode}"


def succeeds(deadline: Deadline, argv: list[str]) -> None:
    """Run a program, which must exit with status 0."""
    result = run_program(deadline, argv)
    if result.returncode:
        raise ProbeFailure(BAD_RESPONSE, last_line(result))
