package org.skep.access.users;

import org.skep.api.command.StackScope;

/** Looks up the stacks to which a user is limited. */
public interface UserScopes {

    StackScope scopeOf(String user);
}
