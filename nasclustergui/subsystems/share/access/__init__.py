"""Who reaches the files of shares and exports. See docs/design/access.md."""
