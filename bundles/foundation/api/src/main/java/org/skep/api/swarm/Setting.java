package org.skep.api.swarm;

/**
 * A replicated setting that admins change with {@code plugin set PLUGIN NAME=VALUE}. Declare it in {@link Settings}.
 *
 * @param secret whether Skep treats the value as a {@link SecretValue}
 */
public record Setting(String name, String defaultValue, String help, boolean secret) {}
