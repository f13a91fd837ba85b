"""Add a freshly installed machine to a cluster that the setup created, by running the setup for it."""
