"""The storage benchmark: fio on a volume, compared with its disks and the network."""
