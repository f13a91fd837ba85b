"""On the domain controller, print the ages in hours of the records of NAME, after making them HOURS older."""

import sys
import time

import ldb
from samba.auth import system_session
from samba.dcerpc import dnsp
from samba.dsdb_dns import unix_to_dns_timestamp
from samba.ndr import ndr_pack, ndr_unpack
from samba.param import LoadParm
from samba.samdb import SamDB

name, hours = sys.argv[1], int(sys.argv[2])
settings = LoadParm()
settings.load_default()
database = SamDB(session_info=system_session(), lp=settings)
(node,) = database.search(f"DC=DomainDnsZones,{database.domain_dn()}", expression=f"(dc={name})", attrs=["dnsRecord"])
records = [ndr_unpack(dnsp.DnssrvRpcRecord, value) for value in node["dnsRecord"]]
if hours:
    for record in records:
        record.dwTimeStamp -= hours
    node["dnsRecord"] = ldb.MessageElement(list(map(ndr_pack, records)), ldb.FLAG_MOD_REPLACE, "dnsRecord")
    database.modify(node)
for record in records:
    print(unix_to_dns_timestamp(int(time.time())) - record.dwTimeStamp)
