"""Save and restore snapshots."""
