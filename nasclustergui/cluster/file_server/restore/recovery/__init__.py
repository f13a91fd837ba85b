"""Restore accounts, files, limits, shares and exports from a backup repository, in one plan."""
