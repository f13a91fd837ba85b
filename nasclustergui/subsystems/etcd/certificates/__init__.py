"""Listing, issuing and renewing the certificates of etcd's members and clients."""
