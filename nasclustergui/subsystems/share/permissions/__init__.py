"""The ACLs of the folders in SMB shares, and what they let a user do."""
