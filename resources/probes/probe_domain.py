"""Probes for a member of an Active Directory domain. They use its computer account, so no password is stored."""

from __future__ import annotations

import os
import re

from probe_programs import last_line, run_program
from probe_runner import BAD_RESPONSE, CANNOT_RUN, LOGIN, MISSING, Deadline, ProbeFailure

MAX_NETBIOS_NAME_LENGTH = 15
WITHOUT_NTLM = "--option=gensec:ntlmssp=no"  # --machine-pass overrides --use-kerberos, and would fall back to NTLM.


def use_private_tickets() -> None:
    """Neither use nor replace root's Kerberos tickets. The probe has a process of its own."""
    os.environ["KRB5CCNAME"] = "MEMORY:nascluster"


def trust(deadline: Deadline) -> None:
    """Log in to a controller. `wbinfo --check-secret` would drop the connection that clients' logins use."""
    use_private_tickets()
    result = run_program(deadline, ["net", "ads", "testjoin"])
    if result.returncode:
        raise ProbeFailure(LOGIN, last_line(result))


def login(deadline: Deadline, name: str, host: str, port: int) -> None:
    """Log in to this node's Samba with Kerberos. Signing rules out a guest session."""
    use_private_tickets()
    name = name or os.uname().nodename.partition(".")[0][:MAX_NETBIOS_NAME_LENGTH]
    target = [f"//{name}/IPC$", f"--ip-address={host}", f"--port={port}"]
    options = ["--machine-pass", "--use-kerberos=required", "--client-protection=sign", "--command=exit"]
    argv = ["smbclient", *target, *options]
    available_seconds = deadline.remaining()
    result = run_program(deadline, [*argv, WITHOUT_NTLM])
    output = (result.stdout + result.stderr).decode(errors="replace")
    refusal = re.search("session setup failed.*", output)
    # Compare with NTLM only if there is ample time for a second login.
    if refusal and deadline.remaining() > 0.6 * available_seconds and not run_program(deadline, argv).returncode:
        raise ProbeFailure(LOGIN, f"Only Kerberos fails, NTLM works ({refusal[0]})")
    if refusal:
        raise ProbeFailure(LOGIN, refusal[0])
    if result.returncode and "tree connect failed" not in output:
        raise ProbeFailure(CANNOT_RUN, last_line(result))


def dns_name(deadline: Deadline, name: str, addresses: list[str]) -> None:
    """Check that the name has only these IPv4 addresses. Clients do not see the node's /etc/hosts."""
    result = run_program(deadline, ["getent", "--service=dns", "ahostsv4", f"{name}."])
    found = {line.split()[0] for line in result.stdout.decode(errors="replace").splitlines()}
    if not found:
        raise ProbeFailure(MISSING, "DNS returns no address")
    if others := sorted(found.difference(addresses)):
        raise ProbeFailure(BAD_RESPONSE, f"It resolves to other than the floating addresses: {', '.join(others)}")
