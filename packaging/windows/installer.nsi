; The installer for one user, without administrator rights. Built by `build`, which defines VERSION, NUMBERS, PAYLOAD,
; WORK (with the icon and path.exe), OUT and COMPRESSOR.
Unicode true
Target amd64-unicode
!include MUI2.nsh
!include FileFunc.nsh

!define APP "NAS Cluster GUI"
!define UNINSTALL "Software\Microsoft\Windows\CurrentVersion\Uninstall\nasclustergui"
!define EXTENSION "Software\Classes\.nasrec"
!define PROGID "nasclustergui.recording"
Name "${APP}"
OutFile "${OUT}"
BrandingText "${APP} ${VERSION}"
InstallDir "$LOCALAPPDATA\Programs\${APP}"
InstallDirRegKey HKCU "${UNINSTALL}" "InstallLocation"
RequestExecutionLevel user
SetCompressor /SOLID ${COMPRESSOR}
ManifestDPIAware true
VIProductVersion "${NUMBERS}"
VIAddVersionKey ProductName "${APP}"
VIAddVersionKey ProductVersion "${VERSION}"
VIAddVersionKey FileDescription "${APP} Setup"
VIAddVersionKey FileVersion "${VERSION}"
VIAddVersionKey LegalCopyright "MIT License"

!define MUI_ICON "${WORK}/app.ico"
!define MUI_UNICON "${WORK}/app.ico"
!define MUI_ABORTWARNING
!define MUI_FINISHPAGE_RUN "$INSTDIR\${APP}.exe"
!insertmacro MUI_PAGE_DIRECTORY
!insertmacro MUI_PAGE_COMPONENTS
!insertmacro MUI_PAGE_INSTFILES
!insertmacro MUI_PAGE_FINISH
!insertmacro MUI_UNPAGE_CONFIRM
!insertmacro MUI_UNPAGE_INSTFILES
!insertmacro MUI_LANGUAGE English
!insertmacro MUI_LANGUAGE German

!macro Text NAME ENGLISH GERMAN
  LangString ${NAME} ${LANG_ENGLISH} "${ENGLISH}"
  LangString ${NAME} ${LANG_GERMAN} "${GERMAN}"
!macroend
!insertmacro Text Program "Program" "Programm"
!insertmacro Text Terminal "Command “nasclustergui” in terminals" "Befehl „nasclustergui“ in Terminals"
!insertmacro Text Recording "Cluster recording" "Cluster-Aufzeichnung"
!insertmacro Text Desktop "Icon on the desktop" "Symbol auf dem Desktop"
!insertmacro Text Running "${APP} is running. Close it, then try again." \
  "${APP} läuft noch. Schließen Sie das Programm und versuchen Sie es erneut."
!insertmacro Text Foreign "The folder $INSTDIR contains other files. Choose an empty folder." \
  "Der Ordner $INSTDIR enthält andere Dateien. Wählen Sie einen leeren Ordner."
!insertmacro Text Keep "Also delete your cluster profiles, settings and the audit log of this computer?" \
  "Auch Ihre Cluster-Profile, Einstellungen und das Audit-Protokoll dieses Computers löschen?"

; A running instance locks python3.dll, whose name is the same in releases with another Python.
; In silent mode, exit with code 2 without changing anything.
!macro Closed
  ${If} ${FileExists} "$INSTDIR\python3.dll"
    ${Do}
      ClearErrors
      FileOpen $0 "$INSTDIR\python3.dll" a
      ${IfNot} ${Errors}
        FileClose $0
        ${Break}
      ${EndIf}
      ${If} ${Cmd} `MessageBox MB_RETRYCANCEL|MB_ICONEXCLAMATION "$(Running)" /SD IDCANCEL IDCANCEL`
        SetErrorLevel 2
        Quit
      ${EndIf}
    ${Loop}
  ${EndIf}
!macroend

; Remove the installed files, but no others.
!macro RemoveFiles
  RMDir /r "$INSTDIR\library"
  Delete "$INSTDIR\*.exe"
  Delete "$INSTDIR\*.dll"
  Delete "$INSTDIR\python*._pth"
  Delete "$INSTDIR\LICENSE.txt"
!macroend

!macro Path WHAT
  InitPluginsDir
  File "/oname=$PLUGINSDIR\path.exe" "${WORK}/path.exe"
  ExecWait '"$PLUGINSDIR\path.exe" ${WHAT} "$INSTDIR"'
!macroend

!macro RefreshFileTypes
  System::Call "shell32::SHChangeNotify(i 0x08000000, i 0, p 0, p 0)" ; SHCNE_ASSOCCHANGED
!macroend

Section "$(Program)"
  SectionIn RO
  ${If} ${FileExists} "$INSTDIR\uninstall.exe" ; an earlier version: its modules would mix with the new ones
    !insertmacro Closed
    !insertmacro RemoveFiles
  ${ElseIf} ${FileExists} "$INSTDIR\*.*"
    ${DirState} "$INSTDIR" $0
    ${If} $0 = 1
      MessageBox MB_ICONSTOP "$(Foreign)" /SD IDOK
      SetErrorLevel 2
      Quit
    ${EndIf}
  ${EndIf}
  SetOutPath "$INSTDIR"
  File /r "${PAYLOAD}/*"
  WriteUninstaller "$INSTDIR\uninstall.exe"
  CreateShortcut "$SMPROGRAMS\${APP}.lnk" "$INSTDIR\${APP}.exe"
  WriteRegStr HKCU "${EXTENSION}" "" "${PROGID}"
  WriteRegStr HKCU "Software\Classes\${PROGID}" "" "$(Recording)"
  WriteRegStr HKCU "Software\Classes\${PROGID}\DefaultIcon" "" "$INSTDIR\${APP}.exe,0"
  WriteRegStr HKCU "Software\Classes\${PROGID}\shell\open\command" "" '"$INSTDIR\${APP}.exe" "%1"'
  !insertmacro RefreshFileTypes
  WriteRegStr HKCU "${UNINSTALL}" DisplayName "${APP}"
  WriteRegStr HKCU "${UNINSTALL}" DisplayVersion "${VERSION}"
  WriteRegStr HKCU "${UNINSTALL}" DisplayIcon "$INSTDIR\${APP}.exe"
  WriteRegStr HKCU "${UNINSTALL}" Publisher "${APP}"
  WriteRegStr HKCU "${UNINSTALL}" InstallLocation "$INSTDIR"
  WriteRegStr HKCU "${UNINSTALL}" UninstallString '"$INSTDIR\uninstall.exe"'
  WriteRegStr HKCU "${UNINSTALL}" QuietUninstallString '"$INSTDIR\uninstall.exe" /S'
  WriteRegDWORD HKCU "${UNINSTALL}" NoModify 1
  WriteRegDWORD HKCU "${UNINSTALL}" NoRepair 1
  ${GetSize} "$INSTDIR" "/S=0K" $0 $1 $2
  WriteRegDWORD HKCU "${UNINSTALL}" EstimatedSize $0
SectionEnd

Section "$(Terminal)"
  !insertmacro Path add
SectionEnd

Section /o "$(Desktop)"
  CreateShortcut "$DESKTOP\${APP}.lnk" "$INSTDIR\${APP}.exe"
SectionEnd

Section Uninstall
  !insertmacro Closed
  !insertmacro Path remove
  !insertmacro RemoveFiles
  RMDir "$INSTDIR"
  RMDir "$LOCALAPPDATA\Programs" ; only if it is empty, as are all folders that are removed without /r
  Delete "$SMPROGRAMS\${APP}.lnk"
  Delete "$DESKTOP\${APP}.lnk"
  DeleteRegKey HKCU "${UNINSTALL}"
  DeleteRegKey HKCU "Software\Classes\${PROGID}"
  ReadRegStr $0 HKCU "${EXTENSION}" ""
  ${If} $0 == "${PROGID}" ; unless another program has taken it over
    DeleteRegKey HKCU "${EXTENSION}"
  ${EndIf}
  !insertmacro RefreshFileTypes
  ${If} ${Cmd} `MessageBox MB_YESNO|MB_DEFBUTTON2|MB_ICONQUESTION "$(Keep)" /SD IDNO IDYES`
    RMDir /r "$APPDATA\nasclustergui"
    RMDir /r "$LOCALAPPDATA\nasclustergui"
  ${EndIf}
SectionEnd
