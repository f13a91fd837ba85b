"""Bring back the accounts, shares and exports that a backup repository describes."""
