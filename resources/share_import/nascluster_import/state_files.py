"""Replace a file of this node so that it is complete also after a power cut."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable
from pathlib import Path


def replace_file(path: Path, lines: Iterable[str]) -> None:
    new_file = path.with_suffix(".new")
    with new_file.open("w", errors="replace") as file:
        file.writelines(lines)
        file.flush()
        os.fsync(file.fileno())
    new_file.replace(path)


def write_json_lines(path: Path, items: Iterable[object]) -> None:
    replace_file(path, (json.dumps(item) + "\n" for item in items))
