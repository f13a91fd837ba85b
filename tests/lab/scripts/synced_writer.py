"""Write and sync numbered records in the current directory until the file NAME.stop exists in /tmp.

The arguments are NAME and "append" (to a file that stays open) or "create" (a file per record).
Each attempt is printed as "NUMBER MONOTONIC_SECONDS ok|ERROR". Record N of "append" is at offset N * 8.
"""

import errno
import itertools
import os
import sys
import time

RECORD_BYTES = 8
name, workload = sys.argv[1:]
os.mkdir(name)
journal = os.open(f"{name}/journal", os.O_WRONLY | os.O_CREAT)


def write_record(number: int) -> None:
    record = f"{number}\n".zfill(RECORD_BYTES).encode()
    if workload == "append":
        os.pwrite(journal, record, number * RECORD_BYTES)
        os.fsync(journal)
    else:
        with open(f"{name}/{number}", "wb", buffering=0) as file:
            file.write(record)
            os.fsync(file)


for number in itertools.count():
    if os.path.exists(f"/tmp/{name}.stop"):
        break
    try:
        write_record(number)
        result = "ok"
    except OSError as error:
        result = errno.errorcode[error.errno]
    print(number, time.monotonic(), result, flush=True)
    time.sleep(0.2)
