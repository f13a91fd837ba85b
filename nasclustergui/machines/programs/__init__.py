"""The programs that the application installs on the nodes. See docs/design/node-programs.md."""
