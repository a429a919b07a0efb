# What "node create" and "node rm --wipe" do on a host, as: sh -c TEXT skep STEP ARGUMENT... What fails says why in a line.
set -eu
PATH=$PATH:/usr/sbin:/sbin
home=/opt/skep
client=/usr/local/bin/skep

fail() { echo "$1" >&2; exit 1; }

has_java() {
    major=$(java -version 2>&1 | sed -n 's/.* version "\([0-9]*\).*/\1/p' | head -n 1)
    [ "${major:-0}" -ge 17 ]
}

has_engine() { [ -S /var/run/docker.sock ] || command -v dockerd >/dev/null; }

# As skepd reads it: the value may have quotes around it, and a comment behind it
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
    said=$(setting state-dir)
    echo "${said:-/var/lib/skep}"
}

# What will run its tasks: settings that are there stay, and so does what ran them until now
runner() { # RUNTIME
    said=$(setting runtime)
    [ "${said:-auto}" != auto ] || said=$1
    [ "$said" != auto ] || said=$(cat "$(state_dir)/runtime" 2>/dev/null) || true
    echo "$said"
}

# Of the swarm or of the node, as node.json has it
recorded() { sed -n "s/^ *\"$1\" : \"\([0-9a-z]*\)\".*/\1/p" "$(state_dir)/node.json" 2>/dev/null | head -n 1; }

# The same for the same program
fingerprint() {
    [ ! -d "$1/bundles" ] ||
        (cd "$1" && find bin bundles lib share -type f | LC_ALL=C sort | xargs sha256sum | sha256sum | cut -c 1-64)
}

# Leaves standard input to who needs it, which the client in Java would read
answers() { [ -S "$(state_dir)/shell/socket" ] && "$home/bin/skep" version </dev/null >/dev/null 2>&1; }

# One step after the other: what an operator breaks off goes on here until it is done
alone() {
    exec 9</var/lib
    flock -w 120 9 || fail "somebody else is at work there"
}

# A new host is often busy with upgrades of its own: its locks are waited for
apt() {
    for _ in $(seq 60); do
        ! said=$(LC_ALL=C DEBIAN_FRONTEND=noninteractive apt-get -q "$@" 2>&1) || return 0
        case $said in *'Could not get lock'*) sleep 5 ;; *) break ;; esac
    done
    fail "its packages could not be installed: $(echo "$said" | sed -n '/ Depends: /s/.* : //p; s/^E: //p' | head -n 1)"
}

# An adapted unit may start Skep from elsewhere, or on another state directory than is looked at here
check_unit() {
    unit=/etc/systemd/system/skepd.service
    starts=$(cat /lib/systemd/system/skepd.service /usr/lib/systemd/system/skepd.service "$unit" "$unit".d/*.conf 2>/dev/null |
        sed -n 's/^ *ExecStart *= *//p' | tail -n 1)
    [ "${starts:-$home/bin/skepd}" = "$home/bin/skepd" ] ||
        fail "its skepd.service starts '$starts': have it start plain $home/bin/skepd, with settings in $home/etc/skep.conf"
}

# What is mounted below is others' data. A directory that is a disk of its own stays, and is empty then
delete() {
    real=$(readlink -f "$1")
    mounted=$(awk -v below="$real/" 'index($5, below) == 1 { print $5; exit }' /proc/self/mountinfo)
    [ -z "$mounted" ] || fail "something is mounted at $mounted there: unmount it, and try again"
    rm -rf --one-file-system "$real" "$1" || [ -z "$(ls -A "$real")" ]
}

from_package() { [ -e /var/lib/dpkg/info/skep.prerm ]; }

stop() {
    if [ -d /run/systemd/system ]; then
        # there may be no such service yet
        systemctl stop skepd 2>/dev/null || ! systemctl -q is-active skepd
    elif answers; then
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
    elif ! answers; then
        setsid "$home/bin/skepd" </dev/null >/dev/null 2>&1 9>&- &
    fi
    for _ in $(seq 300); do
        ! answers || return 0
        sleep 0.3
    done
    fail "skepd does not start there: see $(state_dir)/log/skepd.log"
}

step=$1
shift
case $step in
fingerprint) # HOME
    fingerprint "$1"
    ;;
prepare) # RUNTIME INSTALL SWARM
    [ "$(uname -s)" = Linux ] || fail "it runs $(uname -s), not Linux"
    [ "$(id -u)" = 0 ] || fail "it needs root, not $(id -un)"
    check_unit
    swarm=$(recorded clusterId)
    [ "${swarm:-$3}" = "$3" ] || fail "it belongs to another swarm: run 'skep swarm leave --force' there first"
    runner=$(runner "$1")
    missing=
    has_java || missing="Java 17 or later"
    [ "$runner" = process ] || has_engine || missing="${missing:+$missing and }a container engine"
    if [ -n "$missing" ]; then
        [ "$2" = true ] || fail "it lacks $missing: --install brings what its own packages have"
        command -v apt-get >/dev/null || fail "it lacks $missing, and has no apt-get to install from: do it by hand"
        apt update
        # as Skep's own package says it: the default may be an older one
        has_java || apt satisfy -y 'default-jre-headless (>= 2:1.17) | java17-runtime-headless'
        # older hosts know no "satisfy"
        [ "$runner" = process ] || has_engine || apt install -y docker.io
        has_java || fail "its own packages bring no Java 17 or later: install one by hand"
        [ "$runner" = process ] || has_engine || fail "its own packages bring no container engine: install one by hand"
    fi
    mkdir -p "$home"
    [ "$(df -Pk "$home" | awk 'NR == 2 { print $4 }')" -gt 300000 ] || fail "it has less than 300 MB of room in $home"
    # a package keeps its own version, and goes on in the one that the swarm has brought
    ! from_package || home=$("$home/lib/skepd-home" "$home" --check)
    fingerprint "$home"
    ;;
unpack) # the program as a tar on standard input
    alone
    ! from_package || fail "it has another version of Skep from a package: upgrade that with apt"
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
join) # RUNTIME SWARM, and the line that joins it on standard input, where no list of processes shows it
    alone
    mkdir -p "$home/etc"
    if [ "$1" != auto ] && [ -z "$(setting runtime)" ]; then
        echo "runtime = $1" >>"$home/etc/skep.conf"
        # a package has started it already
        [ -n "$(recorded clusterId)" ] || stop
    fi
    # a package has one of its own
    command -v skep >/dev/null || { mkdir -p "${client%/*}" && ln -sf "$home/bin/skep" "$client"; }
    start
    [ "$(recorded clusterId)" = "$2" ] || "$home/bin/skep" -f - >/dev/null
    recorded nodeId
    ;;
wipe) # NODE
    alone
    id=$(recorded nodeId)
    [ "${id:-$1}" = "$1" ] || fail "it is node $id now: remove this one without --wipe"
    ! from_package ||
        fail "it has Skep from a package: run 'skep swarm leave --force', then 'apt purge skep' there"
    # it may be gone since an earlier attempt
    [ -x "$home/bin/skep" ] ||
        fail "Skep is not in $home there: remove it by hand if it is elsewhere, and this node without --wipe"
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
