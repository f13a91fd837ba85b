"""Generates the `wixl` source of the MSI package, which is meant for deployment to many computers."""

import uuid
from pathlib import Path
from xml.etree.ElementTree import Element, SubElement, indent, tostring

APP = "NAS Cluster GUI"
# Must never change: Windows uses it to find and replace an earlier version.
UPGRADE_CODE = "5D0C1A3E-93B3-4F0B-8E43-4C1B8E0A6F21"
PROGID = "nasclustergui.recording"  # as in installer.nsi


def _stable_id(text: str) -> str:
    """Return an ID that is the same in every build, because Windows compares IDs between versions."""
    return uuid.uuid5(uuid.NAMESPACE_URL, text).hex


SEARCH_PATH = _stable_id("search path")


def wix_source(payload: Path, version: str, icon: str) -> str:
    """Return the XML for `wixl`, with paths relative to the parent of `payload`. `version` has three numbers."""
    wix = Element("Wix", xmlns="http://schemas.microsoft.com/wix/2006/wi")
    product = SubElement(
        wix, "Product", Id="*", Name=APP, Language="1033", Version=version, Manufacturer=APP, UpgradeCode=UPGRADE_CODE
    )
    SubElement(product, "Package", InstallerVersion="500", Compressed="yes", InstallScope="perMachine")
    SubElement(product, "MajorUpgrade", DowngradeErrorMessage=f"A newer version of {APP} is installed.")
    SubElement(product, "Media", Id="1", Cabinet="files.cab", EmbedCab="yes")
    SubElement(product, "Icon", Id="app.ico", SourceFile=icon)
    for name, value in (("ARPPRODUCTICON", "app.ico"), ("ARPNOMODIFY", "1")):
        SubElement(product, "Property", Id=name, Value=value)
    feature = Element("Feature", Id="Program", Title=APP, Level="1")
    target = SubElement(product, "Directory", Id="TARGETDIR", Name="SourceDir")
    programs = SubElement(target, "Directory", Id="ProgramFiles64Folder")
    folder = SubElement(programs, "Directory", Id="INSTALLDIR", Name=APP)
    _add_files(folder, feature, payload, payload)
    _add_shortcut_and_path(folder, feature, target)
    _add_file_type(folder, feature)
    product.append(feature)
    indent(wix)
    return tostring(wix, encoding="unicode")


def path_queries() -> list[str]:
    """Return the `msibuild` queries that add the installation to the system PATH, which `wixl` cannot do."""
    columns = (
        "`Environment` CHAR(72) NOT NULL, `Name` CHAR(255) NOT NULL, `Value` CHAR(255), `Component_` CHAR(72) NOT NULL"
    )
    insert = "INSERT INTO `InstallExecuteSequence` (`Action`, `Sequence`) VALUES"
    return [
        f"CREATE TABLE `Environment` ({columns} PRIMARY KEY `Environment`)",
        "INSERT INTO `Environment` (`Environment`, `Name`, `Value`, `Component_`) "
        f"VALUES ('Path', '=-*PATH', '[~];[INSTALLDIR]', 'c{SEARCH_PATH}')",
        f"{insert} ('RemoveEnvironmentStrings', 3300)",  # the sequence numbers that Microsoft recommends
        f"{insert} ('WriteEnvironmentStrings', 5200)",
    ]


def _add_files(parent: Element, feature: Element, folder: Path, root: Path) -> None:
    for path in sorted(folder.iterdir()):
        name = _stable_id(path.relative_to(root).as_posix())
        if path.is_dir():
            _add_files(SubElement(parent, "Directory", Id=f"d{name}", Name=path.name), feature, path, root)
        else:
            component = _add_component(parent, feature, name)
            SubElement(
                component,
                "File",
                Id=f"f{name}",
                Name=path.name,
                Source=path.relative_to(root.parent).as_posix(),
                KeyPath="yes",
            )


def _add_shortcut_and_path(folder: Element, feature: Element, target: Element) -> None:
    """Add the components for the Start menu shortcut and the PATH entry."""
    menu = SubElement(target, "Directory", Id="ProgramMenuFolder")
    shortcut = _add_component(menu, feature, _stable_id("start menu"))
    program = f"[INSTALLDIR]{APP}.exe"
    SubElement(shortcut, "Shortcut", Id="StartMenu", Name=APP, Target=program, WorkingDirectory="INSTALLDIR")
    _add_key_path(shortcut, "StartMenu")
    path = _add_component(folder, feature, SEARCH_PATH)
    _add_key_path(path, "Path")


def _add_file_type(folder: Element, feature: Element) -> None:
    """Add the component that makes a double click on a recording play it."""
    program = f"[INSTALLDIR]{APP}.exe"
    default_values = {
        ".nasrec": PROGID,
        PROGID: "Cluster recording",
        f"{PROGID}\\DefaultIcon": f"{program},0",
        f"{PROGID}\\shell\\open\\command": f'"{program}" "%1"',
    }
    component = _add_component(folder, feature, _stable_id("file type"))
    _add_key_path(component, "FileType")
    for key, value in default_values.items():
        SubElement(component, "RegistryValue", Root="HKLM", Key=f"Software\\Classes\\{key}", Type="string", Value=value)


def _add_key_path(component: Element, name: str) -> None:
    """Add the registry value by which Windows detects a component that has no files."""
    location = {"Root": "HKLM", "Key": "Software\\nasclustergui"}
    SubElement(component, "RegistryValue", Name=name, Type="integer", Value="1", KeyPath="yes", **location)


def _add_component(parent: Element, feature: Element, name: str) -> Element:
    SubElement(feature, "ComponentRef", Id=f"c{name}")
    guid = str(uuid.uuid5(uuid.UUID(UPGRADE_CODE), name)).upper()
    return SubElement(parent, "Component", Id=f"c{name}", Guid=guid, Win64="yes")
