# Runs the tests on Windows and macOS, builds the packages, and installs, starts and removes them on their systems.
# On a tag, it signs them where the repository has the secrets, and publishes them. See docs/packaging.md.
name: packages

on:
  push:
    tags: ["v*"]
  pull_request:
  workflow_dispatch:

permissions:
  contents: read

jobs:
  tests:
    strategy:
      fail-fast: false
      matrix:
        runner: [windows-latest, macos-latest]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 180
    env:
      PYTHONUTF8: "1"
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - name: Install a Linux with OpenSSH, as the node of the round trip
        if: runner.os == 'Windows'
        uses: Vampire/setup-wsl@v6
        with:
          distribution: Ubuntu-24.04
          wsl-version: 1
          set-as-default: "true"
          additional-packages: openssh-server
      - id: install
        run: python -m pip install --require-hashes --only-binary ":all:" -r requirements.lock
      - name: SSH round trip
        run: python -m pytest tests/unit/remote/ssh/test_round_trip.py --junit-xml=tests/output/junit/ssh.xml
      - name: Unit tests that are known to be portable
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        env:
          CI: "" # skips the tests of programs that these systems lack, such as etcd
        run: python -m pytest -q -m "not long" "@tests/portable.txt" --junit-xml=tests/output/junit/unit.xml
      - name: All unit tests
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        continue-on-error: true # Some assume Linux. Add those that pass to tests/portable.txt.
        timeout-minutes: 60
        env:
          CI: ""
        run: python -m pytest -q -m "not long" --continue-on-collection-errors tests/unit --junit-xml=tests/output/junit/all.xml
      - name: GUI tests
        if: ${{ !cancelled() && steps.install.outcome == 'success' }}
        env:
          CI: ""
        run: python -m pytest -q -m "not long and not x11" tests/gui --junit-xml=tests/output/junit/gui.xml
      - uses: actions/upload-artifact@v6
        if: ${{ !cancelled() }}
        with:
          name: test-output-${{ matrix.runner }}
          path: tests/output

  build:
    runs-on: ubuntu-latest
    container: debian:12
    strategy:
      fail-fast: false
      matrix:
        include:
          - system: linux
            packages: binutils rpm
          - system: windows
            packages: nsis wixl msitools gcc-mingw-w64-x86-64 librsvg2-bin osslsigncode
          - system: macos
            packages: xorriso librsvg2-bin
    steps:
      - run: |
          apt-get update
          apt-get install -y --no-install-recommends git curl bzip2 ca-certificates ${{ matrix.packages }}
      - uses: actions/checkout@v5
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: mamba-org/setup-micromamba@v2
        id: python
        with:
          init-shell: none
          environment-name: python
          create-args: --channel conda-forge python=3.15
      - run: echo "$PYTHON_HOME/bin" >>"$GITHUB_PATH"
        env:
          PYTHON_HOME: ${{ steps.python.outputs.environment-path }}
      - name: Check that the tag names this version
        if: github.ref_type == 'tag'
        run: packaging/release notes "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY"
      - run: packaging/build ${{ matrix.system }}
        env:
          WINDOWS_CERTIFICATE: ${{ github.ref_type == 'tag' && matrix.system == 'windows' && secrets.WINDOWS_CERTIFICATE || '' }}
          WINDOWS_CERTIFICATE_PASSWORD: ${{ github.ref_type == 'tag' && matrix.system == 'windows' && secrets.WINDOWS_CERTIFICATE_PASSWORD || '' }}
          WINDOWS_TIMESTAMP_URL: http://timestamp.digicert.com
      - run: packaging/release wheel
        if: matrix.system == 'linux'
      - uses: anchore/sbom-action/download-syft@v0
        id: syft
        with:
          syft-version: v1.44.0
      - run: PATH="${SYFT%/*}:$PATH" packaging/release sbom ${{ matrix.system }}
        env:
          SYFT: ${{ steps.syft.outputs.cmd }}
      - uses: actions/upload-artifact@v6
        with:
          name: built-${{ matrix.system }}
          path: dist/nasclustergui*
          if-no-files-found: error

  linux:
    needs: build
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      matrix:
        include:
          - image: debian:12
            install: apt-get update && apt-get install -y xvfb ./nasclustergui_*.deb
            remove: apt-get purge -y nasclustergui
          - image: ubuntu:24.04
            install: apt-get update && apt-get install -y xvfb ./nasclustergui_*.deb
            remove: apt-get purge -y nasclustergui
          - image: fedora:latest
            install: dnf install -y xorg-x11-server-Xvfb which ./nasclustergui-*.rpm
            remove: dnf remove -y nasclustergui
    container: ${{ matrix.image }}
    env:
      DEBIAN_FRONTEND: noninteractive
      LANG: C.UTF-8
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: built-linux
      - run: ${{ matrix.install }}
      - run: nasclustergui --version
      - run: xvfb-run -a nasclustergui --smoke --shot packaged.png
      - run: ${{ matrix.remove }}
      - run: test ! -e /usr/lib/nasclustergui
      - name: The portable file runs, installs and removes itself
        run: |
          install nasclustergui-*.run portable.run
          xvfb-run -a ./portable.run --smoke --shot portable.png
          ./portable.run --install
          /usr/local/bin/nasclustergui --version
          ./portable.run --uninstall
          test ! -e /usr/local/lib/nasclustergui
      - uses: actions/upload-artifact@v6
        with:
          name: pictures-${{ strategy.job-index }}-linux
          path: "*.png"

  windows:
    needs: build
    runs-on: windows-latest
    defaults:
      run:
        shell: pwsh
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: built-windows
      - name: Install, start and remove the setup for one user
        run: |
          $folder = "$env:LOCALAPPDATA\Programs\NAS Cluster GUI"
          Start-Process -Wait (Get-Item *-setup.exe) /S
          & "$folder\nasclustergui.exe" --version
          if ($LASTEXITCODE) { exit 1 }
          $window = Start-Process -Wait -PassThru "$folder\NAS Cluster GUI.exe" "--smoke --shot setup.png"
          if ($window.ExitCode) { exit 1 }
          Start-Process -Wait "$folder\uninstall.exe" "/S _?=$folder"
          if (Test-Path "$folder\nasclustergui.exe") { exit 1 }
      - name: Install, start and remove the package for all users
        run: |
          $folder = "$env:ProgramFiles\NAS Cluster GUI"
          $package = (Get-Item *.msi).FullName
          Start-Process -Wait msiexec "/i `"$package`" /qn"
          & "$folder\nasclustergui.exe" --version
          if ($LASTEXITCODE) { exit 1 }
          $window = Start-Process -Wait -PassThru "$folder\NAS Cluster GUI.exe" "--smoke --shot msi.png"
          if ($window.ExitCode) { exit 1 }
          Start-Process -Wait msiexec "/x `"$package`" /qn"
          if (Test-Path "$folder\nasclustergui.exe") { exit 1 }
      - uses: actions/upload-artifact@v6
        with:
          name: pictures-windows
          path: "*.png"

  macos:
    needs: build
    strategy:
      fail-fast: false
      matrix:
        include:
          - { runner: macos-latest, machine: arm64 }
          - { runner: macos-15-intel, machine: x86_64 }
    runs-on: ${{ matrix.runner }}
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - uses: actions/download-artifact@v7
        with:
          name: built-macos
          path: dist
      - name: Sign and notarise
        if: github.ref_type == 'tag'
        env:
          MACOS_CERTIFICATE: ${{ secrets.MACOS_CERTIFICATE }}
          MACOS_CERTIFICATE_PASSWORD: ${{ secrets.MACOS_CERTIFICATE_PASSWORD }}
          APPLE_ID: ${{ secrets.APPLE_ID }}
          APPLE_PASSWORD: ${{ secrets.APPLE_PASSWORD }}
          APPLE_TEAM: ${{ secrets.APPLE_TEAM }}
        run: packaging/macos/sign dist/*-${{ matrix.machine }}.dmg
      - name: Install and start
        run: |
          app="$RUNNER_TEMP/NAS Cluster GUI.app"
          hdiutil attach -mountpoint "$RUNNER_TEMP/dmg" dist/*-${{ matrix.machine }}.dmg
          cp -R "$RUNNER_TEMP/dmg/NAS Cluster GUI.app" "$RUNNER_TEMP"
          hdiutil detach "$RUNNER_TEMP/dmg"
          codesign --verify --deep --strict "$app"
          "$app/Contents/MacOS/nasclustergui" --version
          "$app/Contents/MacOS/nasclustergui" --demo --smoke --shot window.png
      - uses: actions/upload-artifact@v6
        with:
          name: pictures-macos-${{ matrix.machine }}
          path: window.png
      - uses: actions/upload-artifact@v6
        with:
          name: image-${{ matrix.machine }}
          path: dist/*-${{ matrix.machine }}.dmg
          if-no-files-found: error

  publish:
    if: github.ref_type == 'tag'
    needs: [tests, linux, windows, macos]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v5
      - uses: actions/download-artifact@v7
        with:
          pattern: built-*
          merge-multiple: true
          path: dist
      - name: Discard the disk images from before their signing
        run: rm dist/*.dmg
      - uses: actions/download-artifact@v7
        with:
          pattern: image-*
          merge-multiple: true
          path: dist
      - uses: actions/setup-python@v6
        with:
          python-version-file: .python-version
      - run: packaging/release checksums
      - run: packaging/release notes "$GITHUB_REF_NAME" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" >notes.md
      - run: gh release create "$GITHUB_REF_NAME" --verify-tag --title "NAS Cluster GUI ${GITHUB_REF_NAME#v}" --notes-file notes.md dist/*
        env:
          GH_TOKEN: ${{ github.token }}
