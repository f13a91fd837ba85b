"""Move a share to another volume, while its clients work."""
