"""Keep deleted files in the recycle bins. See docs/design/recycle-bins.md."""
