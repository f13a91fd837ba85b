"""Disks and space in an office's words, for both kinds of volume: the Storage page and its tasks."""
