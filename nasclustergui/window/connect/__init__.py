"""The dialog that connects to a cluster from the address of one node."""
