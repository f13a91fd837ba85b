"""Parsers for the output of `samba_status.py` and `snapshot.py` in `resources/share`."""
