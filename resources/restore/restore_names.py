"""The names of files that are put beside others."""

from __future__ import annotations

import os
from collections.abc import Iterator
from itertools import count

from restore_files import Entry

MAX_NAME_BYTES = 255
MAX_EXTENSION_LENGTH = 16


def numbered_labels(label: str) -> Iterator[str]:
    yield label
    yield from (f"{label}-{number}" for number in count(2))


def labelled_path(entry: Entry, label: str) -> str:
    folder, name = os.path.split(entry.path)
    stem, extension = os.path.splitext(name)
    if entry.kind == "folder" or len(extension) > MAX_EXTENSION_LENGTH:
        stem, extension = name, ""
    ending = f" ({label}){extension}"
    while len(os.fsencode(stem + ending)) > MAX_NAME_BYTES:
        stem = stem[:-1]
    return os.path.join(folder, stem + ending)
