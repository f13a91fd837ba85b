"""The browser for snapshots and backups (Qt)."""
