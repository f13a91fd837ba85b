"""Make the manager's modules load where bcrypt is built with PyO3, as on Debian 13. See docs/design/ceph.md."""
