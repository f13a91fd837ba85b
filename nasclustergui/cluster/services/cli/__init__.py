"""The `services` commands."""
