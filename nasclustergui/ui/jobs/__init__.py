"""Background jobs and polling, and the dock that shows running jobs."""

from __future__ import annotations
