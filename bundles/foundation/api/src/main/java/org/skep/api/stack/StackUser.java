package org.skep.api.stack;

/**
 * The user whose rights a later deploy has. A plug-in can store this record in a resource.
 *
 * @param id distinguishes the user from a later user with the same name
 */
public record StackUser(String name, String id) {}
