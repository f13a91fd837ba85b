"""Work in a share or an export until killed, and print what each operation would change, and whether it was confirmed.

It connects again after any error. Usage: python -m tests.lab.office_work ADDRESS SHARE|/EXPORT FOLDER INTERVAL
"""

import itertools
import json
import sys
import time
from collections.abc import Callable, Iterator
from functools import partial

from tests.lab.office_clients import NfsOfficeClient, SmbOfficeClient

FOLDER = "a folder"
ABSENT = "absent"
REPETITIONS = 200
SOME_TIME = 1_600_000_000

type Operation = tuple[Callable[[], None], dict[str, object]]


def operations(client, folder: str) -> Iterator[Operation]:
    """Yield one round of work. The keys of its effects are "PATH" for a content, "PATH time" and "PATH rights"."""

    def write(name: str, word: str) -> Operation:
        return partial(client.write, f"{folder}/{name}", word.encode() * REPETITIONS), {f"{folder}/{name}": word}

    def rename(old: str, new: str, word: str) -> Operation:
        old, new = f"{folder}/{old}", f"{folder}/{new}"
        return partial(client.rename, old, new), {old: ABSENT, new: word}

    def delete(name: str) -> Operation:
        return partial(client.delete, f"{folder}/{name}"), {f"{folder}/{name}": ABSENT}

    for path in (folder, f"{folder}/archive", f"{folder}/unused"):
        yield partial(client.mkdir, path), {path: FOLDER}
    yield write("offer.doc", "first")
    yield write("empty", "")
    yield write("photo", "photo")
    yield partial(client.set_time, f"{folder}/photo", SOME_TIME), {f"{folder}/photo time": SOME_TIME}
    yield write("notice", "notice")
    yield partial(client.open_to_everyone, f"{folder}/notice"), {f"{folder}/notice rights": True}
    yield write("1.tmp", "second")  # as Office saves
    yield rename("offer.doc", "2.tmp", "first")
    yield rename("1.tmp", "offer.doc", "second")
    yield delete("2.tmp")
    yield write("letter", "letter")
    yield rename("letter", "archive/letter", "letter")
    yield write("draft", "draft")
    yield delete("draft")


def main(address: str, share: str, top: str, interval: str) -> None:
    is_export = share.startswith("/")
    client = None
    for number in itertools.count():
        try:
            client = client or (NfsOfficeClient if is_export else SmbOfficeClient)(address, share)
            for run, effects in operations(client, f"{'/' * is_export}{top}/{number}"):
                print(json.dumps(effects), flush=True)
                run()
                print("confirmed", flush=True)
                time.sleep(float(interval))
        except OSError as error:
            if client:
                print(f"{share}: {error}", file=sys.stderr)
            client = None
            time.sleep(0.2)


if __name__ == "__main__":
    main(*sys.argv[1:])
