<?xml version="1.0" encoding="UTF-8"?>
<mime-info xmlns="http://www.freedesktop.org/standards/shared-mime-info">
  <mime-type type="application/x-nasclustergui-recording">
    <comment>Cluster recording</comment>
    <comment xml:lang="de">Cluster-Aufzeichnung</comment>
    <generic-icon name="nasclustergui"/>
    <glob pattern="*.nasrec"/>
  </mime-type>
</mime-info>
