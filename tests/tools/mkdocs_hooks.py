"""MkDocs hooks that give headings the same anchors as on GitHub, so that links work in both places."""

import re
from typing import Any


def github_slug(title: str, separator: str) -> str:
    """Return a heading's anchor. Unlike MkDocs' default, it keeps umlauts and repeated separators."""
    return re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", separator)


def on_config(config: Any) -> None:
    config.mdx_configs["toc"]["slugify"] = github_slug
