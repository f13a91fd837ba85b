"""How well each volume, share and other store of data is protected."""
