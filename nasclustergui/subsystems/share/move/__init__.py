"""Move a share to a volume of the other kind, while its clients work."""
