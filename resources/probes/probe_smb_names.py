"""The probe for the users and groups that a share names, if the local accounts do not have them."""

from __future__ import annotations

from probe_programs import last_line, run_program
from probe_runner import CANNOT_RUN, LOGIN, NO_RESPONSE, Deadline, ProbeFailure


def any_exists(deadline: Deadline, parameter: str, names: list[str]) -> None:
    """Look the names up as smbd does on a server without a domain, also among mapped and built-in groups."""
    if not any(samba_knows(deadline, name) for name in names):
        raise ProbeFailure(LOGIN, f"Samba knows no user or group named {', '.join(names)} ({parameter})")


def exist_on_member(deadline: Deadline, entries: list[str], separator: str, needs_all: bool) -> None:
    """Look up the entries of user lists on a domain member. A slow lookup says nothing about the names."""
    try:
        check_entries(deadline, entries, separator, needs_all)
    except ProbeFailure as failure:
        if failure.kind == NO_RESPONSE:
            raise ProbeFailure(CANNOT_RUN, "winbind did not look up the names in time") from None
        raise


def check_entries(deadline: Deadline, entries: list[str], separator: str, needs_all: bool) -> None:
    faults = []
    for entry in entries:
        fault = entry_fault(deadline, entry, separator)
        if fault:
            faults.append(fault)
        elif not needs_all:
            return
    if faults:
        connection = run_program(deadline, ["wbinfo", "--ping-dc"])
        if connection.returncode:  # A lookup fails in the same way as for a wrong name.
            raise ProbeFailure(CANNOT_RUN, f"winbind reaches no domain controller: {last_line(connection)}")
        raise ProbeFailure(LOGIN, "; ".join(faults))


def entry_fault(deadline: Deadline, entry: str, separator: str) -> str:
    """Return why the entry matches nobody, or "". Unlike smbd, wbinfo would accept a name without its domain."""
    name = entry.lstrip("@+")
    if separator in name:
        result = run_program(deadline, ["wbinfo", f"--name-to-sid={name}"])
        if not result.returncode:
            if b"SID_USER" in result.stdout:
                return "" if name == entry else f"{name} is a user, not a group"
            return f"{name} is a group, not a user" if name == entry else ""
    if samba_knows(deadline, name.replace(separator, "\\", 1)):
        return ""
    return f"Samba knows no user or group named {name}"


def samba_knows(deadline: Deadline, name: str) -> bool:
    result = run_program(deadline, ["net", "sam", "show", "--", name])
    if result.returncode and b"Could not find name" not in result.stderr + result.stdout:
        raise ProbeFailure(CANNOT_RUN, last_line(result))
    return not result.returncode
