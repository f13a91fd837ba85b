"""What protects the nodes of Ceph: the filter for its ports, the key for crash reports and LVM's filter."""
