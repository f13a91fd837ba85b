"""Add blank disks to a volume of either kind, and say which disks to buy."""
