"""Who reaches which data by which route. See docs/design/access.md."""
