"""Close the SMB connections of these users and client addresses on all nodes, and wait until they are gone.

Usage: close_sessions.py USER_OR_ADDRESS...
"""

import json
import sys
import time
from typing import Any

from nascluster_node.commands import CommandError, run_command

WAIT_SECONDS = 60


def matching_sessions() -> dict[str, Any]:
    output = run_command("smbstatus", "--json", "--processes").text
    sessions = json.loads(output[output.index("{") :])["sessions"]
    return {
        session_id: session
        for session_id, session in sessions.items()
        if session["username"] in sys.argv[1:] or session["remote_machine"] in sys.argv[1:]
    }


def main() -> None:
    closed = matching_sessions()
    for session in closed.values():
        sys.stdout.write("Closing the session of {username} ({remote_machine})\n".format(**session))
        process = "{vnn}:{pid}".format(**session["server_id"])
        sys.stderr.write(run_command("smbcontrol", "--", process, "shutdown", check=False).error_text)
    deadline = time.monotonic() + WAIT_SECONDS
    while closed and (remaining := closed.keys() & matching_sessions().keys()):
        if time.monotonic() > deadline:
            sys.exit(f"These sessions are still open: {', '.join(sorted(remaining))}")
        time.sleep(0.5)


try:
    main()
except CommandError as failure:
    sys.exit(str(failure))
