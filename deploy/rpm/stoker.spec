# package.sh appends the scripts of the Debian package, which do the same here.
Name: stoker
Version: %{stoker_version}
Release: 1
Summary: GPU cluster orchestrator
License: Apache-2.0
# The package has its own Java runtime, whose libraries must not be offered to other packages.
AutoReqProv: no
Requires: bash, glibc, /usr/sbin/useradd
Recommends: curl

# The files are packed as they are.
%global __os_install_post %{nil}
%global _build_id_links none
%global _binary_payload w1.gzdio

%description
The controller, the node agent and the command line, with their own Java
runtime and systemd units.

%install
cd '%{stoker_root}'
cp -al etc opt usr '%{buildroot}/'
cp -al lib '%{buildroot}/usr/'
ln -sf ../../opt/stoker/bin/stoker '%{buildroot}/usr/bin/stoker'

%files
%defattr(-,root,root,-)
/opt/stoker
/usr/bin/stoker
/usr/lib/systemd/system/*
%dir /etc/stoker
%config(noreplace) /etc/stoker/*
