package org.skep.daemon;

/**
 * The error that blocks this node's promotion or demotion. This service is registered while the error lasts, and the
 * agent reports the error to the managers.
 *
 * @param line the cause and its remedy
 */
public record RoleChangeError(String line) {}
