package org.skep.control.access;

import org.skep.api.command.Role;

/** The things that a user can do, each with the lowest role that may do it. */
public enum Permission {
    /** Everything that is not secret. */
    READ(Role.VIEWER),
    /** Services, stacks and compose projects. */
    MANAGE_SERVICES(Role.OPERATOR),
    MANAGE_NETWORKS(Role.OPERATOR),
    MANAGE_VOLUMES(Role.OPERATOR),
    /** Secrets and configs. */
    MANAGE_SECRETS(Role.OPERATOR),
    USE_REGISTRIES(Role.OPERATOR),
    /** Run commands in tasks, see the arguments of such commands, and pass options to {@code ps}. */
    EXEC(Role.OPERATOR),
    /** Give a task access to its host, or change what such a task runs. */
    HOST_ACCESS(Role.ADMIN),
    /** Read and write files of the daemon's host. */
    HOST_FILES(Role.ADMIN),
    /** Requests to the node's engine that no other permission covers. */
    MANAGE_ENGINE(Role.ADMIN),
    MANAGE_NODES(Role.ADMIN),
    /** Settings, membership, tokens, keys, backups and upgrades. */
    MANAGE_SWARM(Role.ADMIN),
    /** Plug-ins and bundles. */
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
