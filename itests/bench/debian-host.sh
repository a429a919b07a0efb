# Sourced by benchmarks that need systemd. Boots a Debian system in namespaces, at 10.97.0.2. The system is built once from
# Debian's packages, and each run starts with its original files.
[[ $EUID -eq 0 ]] || { echo "$bench: needs root to boot a host in namespaces" >&2; exit 1; }
command -v debootstrap >/dev/null || { echo "$bench: debootstrap is missing" >&2; exit 1; }

debian=$root/itests/target/debian
if [[ ! -x $debian/usr/bin/rpm ]]; then
    echo "Building a Debian system (first run only)" >&2
    # The package of the previous release requires the default JRE.
    debootstrap --variant=minbase --include=systemd-sysv,dbus,openssh-server,default-jre-headless,openjdk-25-jre-headless,rpm \
        trixie "$work/debian" >"$work/debootstrap" || { tail -n 3 "$work/debootstrap" >&2; exit 1; }
    rm -rf "$debian"
    mkdir -p "${debian%/*}"
    mv "$work/debian" "$debian"
fi

# Sets up what init expects from the kernel: a root file system, devices and cgroups. This host's settings stay read-only.
# shellcheck disable=SC2016
boot='set -eu
    cd "$2"
    mount -t overlay -o "lowerdir=$1,upperdir=files,workdir=overlay" debian root
    cd root
    mount -t proc proc proc
    mount --bind proc/sys proc/sys
    mount -o remount,bind,ro proc/sys
    mount -t sysfs -o ro sysfs sys
    mount -t cgroup2 cgroup2 sys/fs/cgroup
    mount -t tmpfs -o mode=755 tmpfs run
    mount -t tmpfs -o mode=755 tmpfs dev
    for device in null zero full random urandom tty; do
        : >dev/$device
        mount --bind /dev/$device dev/$device
    done
    mkdir dev/pts dev/shm
    mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
    ln -s pts/ptmx dev/ptmx
    ln -s /proc/self/fd dev/fd
    pivot_root . mnt
    exec chroot . sh -c "umount -l /mnt; exec env -i container=bench /sbin/init"'

run_debian() { # runs until the system is powered off
    local status=129
    while [[ $status = 129 ]]; do # the status of init after a reboot
        echo boot >>"$work/boots"
        # shellcheck disable=SC2016
        nsenter --net="/run/netns/$name" sh -c 'echo $$ >"$0/cgroup.procs"; exec "$@"' "$cgroup" \
            unshare --mount --uts --ipc --pid --cgroup --fork --kill-child sh -c "$boot" sh "$debian" "$work/machine" \
            </dev/null >>"$work/console" 2>&1 &
        echo $! >"$work/pid"
        status=0
        wait $! || status=$?
    done
}

end_debian() {
    kill "$loop"
    kill -KILL "$(<"$work/pid")"
    wait "$loop"
    ip netns delete "$name"
    for _ in $(seq 50); do
        ! find "$cgroup" -depth -type d -exec rmdir {} + || break
        sleep 0.1
    done
} 2>/dev/null

on_debian() {
    ssh -q -i "$work/key" -o ConnectTimeout=1 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@10.97.0.2 "$@"
}

await() { # COMMAND...
    local end=$((SECONDS + 120))
    until "$@" >/dev/null 2>&1; do
        ((SECONDS < end)) || { echo "$bench: timed out waiting for: $*" >&2; tail -n 5 "$work/console" >&2; exit 1; }
        sleep 0.1
    done
}

task() { on_debian grep -lx sleep '/proc/[0-9]*/comm'; }

mkdir -p "$work"/machine/{files/root/.ssh,files/etc,overlay,root}
ssh-keygen -q -t ed25519 -N '' -f "$work/key"
cp "$work/key.pub" "$work/machine/files/root/.ssh/authorized_keys"
echo debian >"$work/machine/files/etc/hostname"
: >"$work/machine/files/etc/resolv.conf"
name=skep-bench-$$
cgroup=$(findmnt -n -t cgroup2 -o TARGET | head -n 1)/$name
trap 'end_debian || :; finish' EXIT
mkdir "$cgroup"
ip netns add "$name"
ip link add "skep$$" type veth peer name eth0 netns "$name"
ip address add 10.97.0.1/30 dev "skep$$"
ip link set "skep$$" up
ip -n "$name" address add 10.97.0.2/30 dev eth0
ip -n "$name" link set eth0 up
ip -n "$name" link set lo up
run_debian 2>/dev/null &
loop=$!
await on_debian true
