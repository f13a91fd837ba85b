"""Membership of an Active Directory domain. See docs/design/domain.md."""
