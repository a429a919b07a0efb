# The steps that "node create" and "node rm --wipe" run on a host. Usage: sh -c TEXT skep STEP ARGUMENT...
# A step that fails prints the reason in one line.
set -eu
PATH=$PATH:/usr/sbin:/sbin
home=/opt/skep
client=/usr/local/bin/skep

fail() { echo "$1" >&2; exit 1; }

has_java() {
    major=$(java -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' | head -n 1)
    [ "${major:-0}" -ge 25 ]
}

has_engine() { [ -S /var/run/docker.sock ] || command -v dockerd >/dev/null; }

is_supported_haproxy() { # VERSION
    case $1 in '' | 1.* | 2.[0-5] | 2.[0-5].* | 3.1.0) return 1 ;; esac
}

# Reads a setting as skepd does: the value may be quoted and followed by a comment
setting() { # KEY
    sed -n "/^[[:blank:]]*$1[[:blank:]]*=/{
        s/^[^=]*=[[:blank:]]*//
        s/[[:blank:]]#.*//
        s/[[:space:]]*\$//
        s/^\\([\"']\\)\\(.*\\)\\1\$/\\2/
        p
    }" "$home/etc/skep.conf" 2>/dev/null | tail -n 1
}

state_dir() {
    value=$(setting state-dir)
    echo "${value:-/var/lib/skep}"
}

# Prints the runtime that the node will use: the configured one, else the requested one, else the one it used before
effective_runtime() { # RUNTIME
    value=$(setting runtime)
    [ "${value:-auto}" != auto ] || value=$1
    [ "$value" != auto ] || value=$(cat "$(state_dir)/runtime" 2>/dev/null) || true
    echo "$value"
}

# Prints an ID (clusterId or nodeId) from node.json
recorded_id() { sed -n "s/^ *\"$1\" : \"\([0-9a-z]*\)\".*/\1/p" "$(state_dir)/node.json" 2>/dev/null | head -n 1; }

# Prints a hash of a distribution's files
fingerprint() {
    [ ! -d "$1/bundles" ] ||
        (cd "$1" && find bin bundles lib share -type f | LC_ALL=C sort | xargs sha256sum | sha256sum | cut -c 1-64)
}

# Reads from /dev/null, because the Java client would consume the standard input of the step
daemon_responds() { [ -S "$(state_dir)/shell/socket" ] && "$home/bin/skep" version </dev/null >/dev/null 2>&1; }

# Serializes the steps: a step keeps running on the host after the operator interrupts the command
acquire_lock() {
    exec 9</var/lib
    flock -w 120 9 || fail "another install or uninstall is in progress on the host"
}

# Buildx is optional, and Debian 12 has no package. Each engine package has its own Buildx package.
install_buildx() {
    command -v apt-get >/dev/null && ! docker buildx version >/dev/null 2>&1 || return 0
    package=docker-buildx-plugin
    ! dpkg-query -W -f '${Status}' docker.io 2>/dev/null | grep -q 'ok installed' || package=docker-buildx
    ([ -n "$missing" ] || apt update; apt install -y --no-remove $package) >/dev/null 2>&1 || true
}

# Retries while apt is locked, because a new host often runs unattended upgrades
apt() {
    for _ in $(seq 60); do
        ! output=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -q "$@" 2>&1) || return 0
        case $output in *'Could not get lock'*) sleep 5 ;; *) break ;; esac
    done
    fail "cannot install packages: $(echo "$output" | sed -n '/ Depends: /s/.* : //p; s/^E: //p' | head -n 1)"
}

# A customized unit may use another installation or state directory than this script inspects
check_unit() {
    unit=/etc/systemd/system/skepd.service
    starts=$(cat /lib/systemd/system/skepd.service /usr/lib/systemd/system/skepd.service "$unit" "$unit".d/*.conf 2>/dev/null |
        sed -n 's/^ *ExecStart *= *//p' | tail -n 1)
    [ "${starts:-$home/bin/skepd}" = "$home/bin/skepd" ] ||
        fail "skepd.service starts '$starts': change it to start $home/bin/skepd without arguments, and put the settings in $home/etc/skep.conf"
}

# Refuses if a file system is mounted below the directory, because its data is not Skep's.
# If the directory is itself a mount point, it is emptied and kept.
delete() {
    real=$(readlink -f "$1")
    mounted=$(awk -v below="$real/" 'index($5, below) == 1 { print $5; exit }' /proc/self/mountinfo)
    [ -z "$mounted" ] || fail "a file system is mounted at $mounted: unmount it and try again"
    rm -rf --one-file-system "$real" "$1" || [ -z "$(ls -A "$real")" ]
}

from_package() { [ -e /var/lib/dpkg/info/skep.prerm ] || rpm -q skep >/dev/null 2>&1; }

stop() {
    if [ -d /run/systemd/system ]; then
        # The unit may not exist yet
        systemctl stop skepd 2>/dev/null || ! systemctl -q is-active skepd
    elif daemon_responds; then
        pid=$(cat "$(state_dir)/lock")
        kill "$pid"
        while kill -0 "$pid" 2>/dev/null; do sleep 0.1; done
    fi
}

start() {
    if [ -d /run/systemd/system ]; then
        [ -e /lib/systemd/system/skepd.service ] || [ -e /usr/lib/systemd/system/skepd.service ] ||
            [ -e /etc/systemd/system/skepd.service ] ||
            cp "$home/share/skepd.service" /etc/systemd/system/
        systemctl daemon-reload
        systemctl enable -q --now skepd
    elif ! daemon_responds; then
        setsid "$home/bin/skepd" </dev/null >/dev/null 2>&1 9>&- &
    fi
    for _ in $(seq 300); do
        ! daemon_responds || return 0
        sleep 0.3
    done
    fail "skepd did not start: see $(state_dir)/log/skepd.log"
}

step=$1
shift
case $step in
fingerprint) # HOME
    fingerprint "$1"
    ;;
prepare) # RUNTIME INSTALL SWARM
    [ "$(uname -s)" = Linux ] || fail "the host runs $(uname -s), not Linux"
    [ "$(id -u)" = 0 ] || fail "the installation must run as root, not as $(id -un)"
    check_unit
    swarm=$(recorded_id clusterId)
    [ "${swarm:-$3}" = "$3" ] || fail "the host belongs to another swarm: run 'skep swarm leave --force' on it first"
    runtime=$(effective_runtime "$1")
    missing=
    has_java || missing="Java 25 or later"
    [ "$runtime" = process ] || has_engine || missing="${missing:+$missing and }a container engine"
    if [ -n "$missing" ]; then
        [ "$2" = true ] || fail "the host lacks $missing: use --install to install from its package repositories"
        command -v apt-get >/dev/null || fail "the host lacks $missing and has no apt-get: install the missing software manually"
        apt update
        # The same dependency as in Skep's Debian package, because the default JRE may be too old
        has_java || apt satisfy -y 'openjdk-25-jre-headless | java25-runtime-headless'
        # Use "install", because older versions of apt-get have no "satisfy"
        [ "$runtime" = process ] || has_engine || apt install -y docker.io
        has_java || fail "the host's repositories have no Java 25 or later: install it manually"
        [ "$runtime" = process ] || has_engine || fail "the host's repositories have no container engine: install one manually"
    fi
    mkdir -p "$home"
    [ "$2" != true ] || [ "$runtime" = process ] || install_buildx
    [ "$(df -Pk "$home" | awk 'NR == 2 { print $4 }')" -gt 300000 ] || fail "the host has less than 300 MB of free disk space in $home"
    # After a swarm upgrade, a packaged installation runs the version that the swarm distributed
    ! from_package || home=$("$home/lib/skepd-home" "$home" --check)
    fingerprint "$home"
    ;;
haproxy) # prints a warning instead of failing if no version is suitable, because only HTTP routes need HAProxy
    version=$(haproxy -v 2>/dev/null | sed -n 's/^HA.*Proxy version \([0-9.]*\).*/\1/p')
    if [ -z "$version" ] && command -v apt-get >/dev/null; then
        apt update
        version=$(LC_ALL=C apt-cache policy haproxy | sed -n 's/^ *Candidate: \([0-9.]*\).*/\1/p')
        ! is_supported_haproxy "$version" || apt install -y haproxy
    fi
    is_supported_haproxy "$version" ||
        echo "the host cannot serve HTTP routes: install HAProxy 2.6 or later, except 3.1.0, manually (available version: ${version:-none})"
    ;;
tools) # installs the programs that the Debian package recommends; prints warnings, because a node can run without them
    for entry in ip:iproute2 nft:nftables iptables:iptables conntrack:conntrack modprobe:kmod rsync:rsync restic:restic; do
        ! command -v "${entry%:*}" >/dev/null || continue
        if command -v apt-get >/dev/null; then
            [ -n "${updated-}" ] || (apt update) 2>/dev/null || true
            updated=true
            ! (apt install -y --no-remove "${entry#*:}") 2>/dev/null || continue
        fi
        echo "the host lacks ${entry%:*}: install the package ${entry#*:} manually"
    done
    version=$(restic version 2>/dev/null | sed -n 's/^restic \([0-9.]*\).*/\1/p')
    case $version in
    0.[0-9].* | 0.1[0-3].*) echo "the host cannot make backups: install restic 0.14 or later manually (installed version: $version)" ;;
    esac
    ;;
unpack) # reads the distribution as a tar archive from standard input
    acquire_lock
    ! from_package || fail "the host has another version of Skep from a package: upgrade it with apt or dnf"
    rm -rf "$home/new"
    mkdir "$home/new"
    tar x --no-same-owner --no-same-permissions -C "$home/new"
    unit=/etc/systemd/system/skepd.service
    ! cmp -s "$unit" "$home/share/skepd.service" || cp "$home/new/share/skepd.service" "$unit"
    stop
    rm -rf "$home/cds"
    for part in bin bundles lib share; do
        rm -rf "${home:?}/$part"
        mv "$home/new/$part" "$home/$part"
    done
    rm -rf "$home/new"
    ;;
configure) # reads "key = value" lines from standard input, which replace the lines with these keys
    acquire_lock
    settings=$(cat)
    conf=$home/etc/skep.conf
    mkdir -p "$home/etc"
    touch "$conf"
    keys=$(printf '%s\n' "$settings" | sed 's/ = .*//' | paste -s -d '|' -)
    pattern="^[[:blank:]]*($keys)[[:blank:]]*="
    [ "$(grep -E "$pattern" "$conf")" != "$settings" ] || exit 0
    cp -p "$conf" "$conf.old"
    # Writes into the file, because a package makes it a link
    { grep -Ev "$pattern" "$conf.old" || true; printf '%s\n' "$settings"; } >"$conf"
    if ! problem=$("$home/bin/skepd" --check </dev/null 2>&1); then
        cat "$conf.old" >"$conf"
        rm "$conf.old"
        fail "the settings were not changed: $(printf '%s\n' "$problem" | tail -n 1)"
    fi
    rm "$conf.old"
    # The join step starts skepd again
    stop
    ;;
boot) # prints a warning if nothing starts skepd after a reboot
    [ -d /run/systemd/system ] ||
        echo "the host has no systemd, so skepd will not start at boot: add $home/bin/skepd to the host's init system"
    ;;
join) # RUNTIME SWARM; reads the join command from standard input, so that ps does not show the token
    acquire_lock
    mkdir -p "$home/etc"
    if [ "$1" != auto ] && [ -z "$(setting runtime)" ]; then
        echo "runtime = $1" >>"$home/etc/skep.conf"
        # A package has already started skepd, which must restart to read the setting
        [ -n "$(recorded_id clusterId)" ] || stop
    fi
    # A package installs its own client
    command -v skep >/dev/null || { mkdir -p "${client%/*}" && ln -sf "$home/bin/skep" "$client"; }
    start
    [ "$(recorded_id clusterId)" = "$2" ] || "$home/bin/skep" -f - >/dev/null
    recorded_id nodeId
    ;;
wipe) # NODE
    acquire_lock
    id=$(recorded_id nodeId)
    [ "${id:-$1}" = "$1" ] || fail "the host is now node $id: remove the old node without --wipe"
    ! from_package ||
        fail "the host has Skep from a package: run 'skep swarm leave --force', then 'apt purge skep' on it, or 'dnf remove skep'"
    # An earlier attempt may have removed the installation
    [ -x "$home/bin/skep" ] ||
        fail "Skep is not installed in $home: uninstall it manually if it is elsewhere, and remove the node without --wipe"
    check_unit
    start
    [ -z "$id" ] || "$home/bin/skep" swarm leave --force >/dev/null
    state=$(state_dir)
    stop
    if [ -e /etc/systemd/system/skepd.service ]; then
        systemctl disable -q skepd || true
        rm -f /etc/systemd/system/skepd.service
        systemctl daemon-reload || true
    fi
    [ "$(readlink "$client")" != "$home/bin/skep" ] || rm -f "$client"
    delete "$state"
    delete "$home"
    ;;
esac
