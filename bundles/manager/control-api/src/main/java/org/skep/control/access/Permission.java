package org.skep.control.access;

import org.skep.api.command.Role;

/** The permissions of users. The argument of each constant is the lowest role that has the permission. */
public enum Permission {
    /** Read all data that is not secret. */
    READ(Role.VIEWER),
    /** Manage services, stacks and Compose projects. */
    MANAGE_SERVICES(Role.OPERATOR),
    MANAGE_NETWORKS(Role.OPERATOR),
    MANAGE_VOLUMES(Role.OPERATOR),
    /** Manage secrets and configs. */
    MANAGE_SECRETS(Role.OPERATOR),
    USE_REGISTRIES(Role.OPERATOR),
    /** Run commands in tasks, see the arguments of such commands, and pass options to {@code ps}. */
    EXEC(Role.OPERATOR),
    /** Give a task access to its host, or change a task that has such access. */
    HOST_ACCESS(Role.ADMIN),
    /** Read and write files of the daemon's host. */
    HOST_FILES(Role.ADMIN),
    /** Send requests to the node's engine that no other permission covers. */
    MANAGE_ENGINE(Role.ADMIN),
    MANAGE_NODES(Role.ADMIN),
    /** Manage the swarm's settings, membership, tokens, keys, backups and upgrades. */
    MANAGE_SWARM(Role.ADMIN),
    /** Manage plug-ins and bundles. */
    MANAGE_PLUGINS(Role.ADMIN),
    MANAGE_USERS(Role.ADMIN);

    private final Role role;

    Permission(Role role) {
        this.role = role;
    }

    public Role role() {
        return role;
    }

    public boolean isGrantedTo(Role other) {
        return other.includes(role);
    }
}
