"""The search (Ctrl+K): what it finds in a cluster, and how it matches and ranks it."""
