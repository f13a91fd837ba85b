"""The `certificates` commands."""
