"""Parsers for the output of `resources/share/snapshot.py`."""
