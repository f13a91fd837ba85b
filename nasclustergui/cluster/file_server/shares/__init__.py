"""The daily questions about a share, whose answers come from its volume, the backups and the monitoring too."""
