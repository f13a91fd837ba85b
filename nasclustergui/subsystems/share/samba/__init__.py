"""The steps that the plans of several features share, for Samba's registry, its accounts and its helpers."""
