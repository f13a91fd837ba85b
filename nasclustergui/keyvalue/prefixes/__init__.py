"""Exporting, importing and deleting all keys under a prefix."""
