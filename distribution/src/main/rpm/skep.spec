# Repackages the Debian package, so that both packages have the same files. The script "release" defines skep_version
# and skep_deb.

# The jars are already compressed, and must not be repacked.
%global _binary_payload w1.gzdio
%global __os_install_post %{nil}
# Two builds of one commit are identical.
%global _buildhost localhost
%global use_source_date_epoch_as_buildtime 1
%global clamp_mtime_to_source_date_epoch 1

Name: skep
Version: %{skep_version}
Release: 1
Summary: Container orchestrator compatible with Docker swarm mode
License: Apache-2.0
BuildArch: noarch
AutoReqProv: no
Requires: jre-25-headless
Requires: /usr/bin/perl, tar, gzip
Recommends: iproute, nftables, iptables, conntrack-tools, kmod, rsync, restic, haproxy >= 2.6, wireguard-tools

%description
Docker's swarm mode, rebuilt on the JVM: services, stacks, networks, secrets and
configs across many hosts, run as containers or as plain processes.

%install
dpkg-deb -x "%{skep_deb}" "%{buildroot}"
mv "%{buildroot}"/usr/share/zsh/vendor-completions "%{buildroot}"/usr/share/zsh/site-functions

%files
/opt/skep
%dir /etc/skep
%config(noreplace) /etc/skep/skep.conf
/usr/bin/skep
/usr/bin/skep-sandbox
/usr/sbin/skepd
/usr/lib/systemd/system/skepd.service
/usr/share/bash-completion/completions/skep
/usr/share/zsh/site-functions/_skep
/usr/share/man/man1/skep.1
/usr/share/man/man8/skepd.8
/usr/share/doc/skep

%pre
if [ -d /opt/skep/etc ] && [ ! -L /opt/skep/etc ]; then
    echo "skep: cannot install over the tarball in /opt/skep: stop skepd, copy your settings to /etc/skep/skep.conf," \
        "move /opt/skep elsewhere, and delete /etc/systemd/system/skepd.service" >&2
    exit 1
fi
# The removal of the package has renamed the edited settings.
conf=/etc/skep/skep.conf
rm -f $conf.before
[ -e $conf ] || [ ! -e $conf.rpmsave ] || cp -p $conf.rpmsave $conf.before

%post
conf=/etc/skep/skep.conf
[ ! -e $conf.before ] || { mv $conf.before $conf && rm -f $conf.rpmsave; }
[ "$1" != 1 ] || systemctl --quiet enable skepd.service || :

# During an upgrade, the jars of both versions exist until the end of the transaction. Tasks keep running.
%posttrans
rm -rf /opt/skep/cds
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    if systemctl --quiet is-enabled skepd.service; then
        systemctl restart skepd.service
    else
        systemctl try-restart skepd.service
    fi
fi || :

%preun
if [ "$1" = 0 ]; then
    [ ! -d /run/systemd/system ] || systemctl stop skepd.service || :
    systemctl --quiet disable skepd.service || :
    rm -rf /opt/skep/cds
fi

%postun
[ ! -d /run/systemd/system ] || systemctl daemon-reload || :
