"""Keep one file open and another locked, and append a numbered line to both twice a second.

The argument is a directory. Each result is printed as "NAME NUMBER SECONDS ok|ERROR".
"""

import errno
import fcntl
import itertools
import os
import sys
import time

files = {name: os.open(f"{sys.argv[1]}/{name}", os.O_RDWR | os.O_CREAT) for name in ("open", "locked")}
fcntl.lockf(files["locked"], fcntl.LOCK_EX)
for number in itertools.count():
    for name, descriptor in files.items():
        started = time.monotonic()
        try:
            os.write(descriptor, f"{number}\n".encode())
            os.fsync(descriptor)
            result = "ok"
        except OSError as error:
            result = errno.errorcode[error.errno]
        print(name, number, f"{time.monotonic() - started:.1f}", result, flush=True)
    time.sleep(0.5)
