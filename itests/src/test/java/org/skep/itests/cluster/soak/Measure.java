package org.skep.itests.cluster.soak;

/** A quantity of one host that must not keep growing. */
enum Measure {
    // Each thread of gRPC has a cache of 140 KB.
    HEAP("live heap", "KiB", 512, 0),
    CLASS_LOADERS("class loaders", "", 0, 0),
    // Pools keep idle threads and connections for a while.
    THREADS("threads", "", 2, 0),
    DESCRIPTORS("descriptors", "", 2, 0),
    MOUNTS("mounts", "", 0, 0),
    FIREWALL_RULES("firewall rules and set elements", "", 0, 0),
    INTERFACES("network interfaces", "", 0, 0),
    CONTAINERS("containers", "", 0, 0),
    // Images are left out, because a node removes them only when its disk is 85% full.
    ENGINE_OBJECTS("volumes and networks of the engine", "", 0, 0),
    PROXY_PROCESSES("proxy processes", "", 0, 0),
    STORED_OBJECTS("stored objects", "", 0, 0),
    // The limit for each service does not help, because each preview is a new service.
    ARCHIVED_LOGS("archived task logs", "", 0, 2000),
    ACCESS_LOG("disk, access log", "KiB", 0, 64 << 10),
    // skepd.log and audit.log have six files of 10 MB each.
    DAEMON_LOGS("disk, daemon logs", "KiB", 0, 120 << 10),
    // Each of the two files is rewritten only when it has 4 MiB of free space, in addition to its contents.
    DATABASES("disk, store.db and events.db", "KiB", 0, 12 << 10),
    // A segment grows in steps of 256 KiB.
    RAFT("disk, Raft log", "KiB", 256, 0),
    // Counts only files, because restic does not remove its up to 768 directories of a repository.
    RESTIC_CACHE("disk, cache of restic", "KiB", 4, 0),
    // The charts' history and the list of pulled images add less than 1 KiB in each cycle.
    OTHER_STATE("disk, other state", "KiB", 64, 0),
    // restic leaves some unused data in the repository.
    BACKUPS("disk, shared backup repository", "KiB", 128, 0);

    private final String label;
    private final String unit;

    private final Trend trend;

    Measure(String label, String unit, long tolerance, long retention) {
        this.label = label;
        this.unit = unit;
        this.trend = new Trend(tolerance, retention);
    }

    String label() {
        return label;
    }

    String unit() {
        return unit;
    }

    Trend trend() {
        return trend;
    }
}
