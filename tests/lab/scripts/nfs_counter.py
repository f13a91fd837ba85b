"""Raise the number in the file "counter" under a separate lock file, until the file /run/stop exists.

The argument is a directory. Each update is printed as "SECONDS ok|ERROR". The file's size never changes.
"""

import errno
import fcntl
import sys
import time
from pathlib import Path

directory = Path(sys.argv[1])
counter = directory / "counter"
while not Path("/run/stop").exists():
    started = time.monotonic()
    try:
        with (directory / "counter.lock").open("a") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            number = int(counter.read_text())
            time.sleep(0.2)
            counter.write_text(f"{number + 1:09}")
        result = "ok"
    except OSError as error:
        result = errno.errorcode[error.errno]
    print(f"{time.monotonic() - started:.1f}", result, flush=True)
    time.sleep(0.5)
