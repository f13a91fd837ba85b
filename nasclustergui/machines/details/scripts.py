"""Read-only POSIX shell scripts that inspect a machine. Their output is divided into sections by `@@NAME` lines.

`guard SECONDS COMMAND…` copes with a process that can't even be killed, such as one waiting for a dead disk: the
command holds only a pipe, and the script continues without it. `s NAME` starts a section, and the line `@told` marks
that the command before it succeeded. It must be printed inside `guard`, which does not return the command's status.
"""

from nasclustergui.core.resources import load_compact_script, load_script
from nasclustergui.machines.scripts import shell

_PREAMBLE = load_script("machine", "sections.sh")

FACTS_SCRIPT = load_script("machine", "facts.sh").with_prelude(_PREAMBLE)

SMART_SCRIPT = load_script("machine", "smart.sh").with_prelude(_PREAMBLE)

UPDATES_SCRIPT = load_script("machine", "updates.sh").with_prelude(
    _PREAMBLE, load_compact_script("packages", "upgrade_action.sh")
)

# These need root to read serial numbers, SMART data and the executables of other users' processes.
FACTS = shell(FACTS_SCRIPT, timeout=45.0)  # seconds; each section has its own shorter timeout
SMART = shell(SMART_SCRIPT, timeout=240.0)  # an unresponsive disk takes 13 s
UPDATES = shell(UPDATES_SCRIPT, timeout=75.0)
