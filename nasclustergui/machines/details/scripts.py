"""Read-only POSIX shell scripts that inspect a machine. Their output is divided into sections by `@@NAME` lines.

`guard SECONDS COMMAND…` copes with a process that can't even be killed, such as one waiting for a dead disk: the
command holds only a pipe, and the script continues without it. `s NAME` starts a section, and the line `@told` marks
that the command before it succeeded. It must be printed inside `guard`, which does not return the command's status.
"""

from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.scripts import shell

_PREAMBLE = load_script("machine", "sections.sh")

FACTS_SCRIPT = _PREAMBLE + load_script("machine", "facts.sh")

SMART_SCRIPT = _PREAMBLE + load_script("machine", "smart.sh")

UPDATES_SCRIPT = _PREAMBLE + load_compact_script("packages", "upgrade_action.sh") + load_script("machine", "updates.sh")

# These need root to read serial numbers, SMART data and the executables of other users' processes.
FACTS = shell(FACTS_SCRIPT, timeout=45.0)  # seconds; each section has its own shorter timeout
SMART = shell(SMART_SCRIPT, timeout=240.0)  # an unresponsive disk takes 13 s
UPDATES = shell(UPDATES_SCRIPT, timeout=75.0)
EARLIER_FACTS_DIGESTS = ("3ffdbcbe3bca3cbc",)
EARLIER_SMART_DIGESTS = ("7725cbd652a9e95e",)
EARLIER_UPDATES_DIGESTS = ("4985b74787682af5", "b25f1b135acbab42")
