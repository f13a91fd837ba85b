"""A read-only file system with the snapshots of shares. See docs/design/previous-versions.md."""
