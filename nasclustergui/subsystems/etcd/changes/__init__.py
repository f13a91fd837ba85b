"""The history of keys: old versions, comparisons of two revisions, and restoring values."""
