"""Colours, fonts, icons and the Qt style."""

from __future__ import annotations
