"""Who reaches the cluster's data, and which ports the nodes listen on."""
