"""Import the files of another server or a disk into a share."""
