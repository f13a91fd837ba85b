"""Browse snapshots and backups, and restore files from them."""
