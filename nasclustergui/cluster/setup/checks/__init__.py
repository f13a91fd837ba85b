"""Checks whether machines are fit for a new cluster, and says what to do where they are not."""
