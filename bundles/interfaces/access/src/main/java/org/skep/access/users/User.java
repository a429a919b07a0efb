package org.skep.access.users;

import java.util.List;
import org.skep.api.command.Role;
import org.skep.api.command.StackScope;

/**
 * A person or program that may log in.
 *
 * @param local whether the user exists only on this node, and not in the swarm
 */
public record User(String name, Role role, List<UserKey> keys, boolean local, StackScope scope) {

    public User {
        keys = List.copyOf(keys);
    }

    public User(String name, Role role, List<UserKey> keys, boolean local) {
        this(name, role, keys, local, StackScope.ALL);
    }
}
