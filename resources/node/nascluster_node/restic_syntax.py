"""The patterns and times of restic."""

import re
from datetime import datetime


def escape_pattern(path: str) -> str:
    """Return the pattern that matches only this path."""
    return re.sub(r"[\\*?\[\]]", r"\\\g<0>", path)


def parse_time(text: str) -> int:
    return int(datetime.fromisoformat(re.sub(r"\.\d+", "", text).replace("Z", "+00:00")).timestamp())
