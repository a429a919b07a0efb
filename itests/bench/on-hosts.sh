# Sourced by benchmarks that need virtual hosts, which a Java class in itests creates from namespaces.
[[ $EUID -eq 0 ]] || { echo "$bench: needs root to create virtual hosts" >&2; exit 1; }
. "$here/java-bench.sh"

use_engine_28() { # makes the hosts run Engine 28 or later, for Skep's containers and for swarm mode
    [[ $(dockerd --version 2>/dev/null) =~ version\ ([0-9]+) ]] && ((BASH_REMATCH[1] >= 28)) && return
    local directory
    directory=$("$root/.ci/unpack-engine" sid 28)
    PATH=$directory:$PATH
}
