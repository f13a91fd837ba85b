"""Report a dead or dying disk as a disk, and replace it, for both kinds of volume."""
