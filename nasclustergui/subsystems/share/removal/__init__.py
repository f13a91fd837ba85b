"""Remove clustered SMB from all nodes."""
