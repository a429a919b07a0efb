package org.skep.api.command;

/** A user's level of access. Each role includes the permissions of the roles before it. */
public enum Role {
    /** Can read everything except secrets, and cannot change anything. */
    VIEWER,
    /** Can also deploy and manage services. */
    OPERATOR,
    /** Can also manage the swarm itself: nodes, bundles and users. */
    ADMIN;

    public boolean includes(Role other) {
        return compareTo(other) >= 0;
    }
}
