"""Close the SMB connections of these users and client addresses on all nodes, and wait until they are gone.

Usage: close_sessions.py USER_OR_ADDRESS...
"""

import json
import subprocess
import sys
import time
from typing import Any

WAIT_SECONDS = 60


def matching_sessions() -> dict[str, Any]:
    output = subprocess.check_output(["smbstatus", "--json", "--processes"], errors="replace")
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
        subprocess.run(["smbcontrol", "--", "{vnn}:{pid}".format(**session["server_id"]), "shutdown"], check=False)
    deadline = time.monotonic() + WAIT_SECONDS
    while closed and (remaining := closed.keys() & matching_sessions().keys()):
        if time.monotonic() > deadline:
            sys.exit(f"These sessions are still open: {', '.join(sorted(remaining))}")
        time.sleep(0.5)


try:
    main()
except subprocess.CalledProcessError as failure:
    sys.exit(str(failure))
