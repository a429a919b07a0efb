package org.skep.api.swarm;

/**
 * A type of replicated object that a plug-in owns. Resources are included in backups, and remain when the plug-in is
 * updated, stopped or removed, until an admin runs {@code plugin purge}. A plug-in can store 10,000 resources of at
 * most 256 KiB each, and 16 MiB in total.
 *
 * <p>The value is a public record. Its components can be {@code String}, {@code boolean}, {@code int}, {@code long},
 * {@code double}, {@code Instant}, {@code Duration}, {@link SecretValue}, enums, records, and {@code Optional},
 * {@code List} or {@code Map} (with string keys) of these types. Null is not allowed. Components are stored by name, so
 * a later version of the record can add and remove components. A component that was not stored is empty, zero, false,
 * the epoch or the first enum constant. Do not change the type of a component or remove an enum constant: reading a
 * stored value that does not fit throws {@link IllegalArgumentException}. Values can be nested 20 levels deep.
 *
 * @param kind the name of the type within the plug-in: lower-case letters, digits and hyphens
 * @param delivered whether every node receives the resources, including secret values; see {@link NodeResources}
 */
public record ResourceType<T extends Record>(String kind, Class<T> valueType, boolean delivered) {

    public ResourceType {
        if (!kind.matches("[a-z][a-z0-9-]{0,62}")) {
            throw new IllegalArgumentException("invalid resource kind \"" + kind + "\"");
        }
    }

    /** Returns a type whose resources stay on the managers. */
    public static <T extends Record> ResourceType<T> of(String kind, Class<T> valueType) {
        return new ResourceType<>(kind, valueType, false);
    }

    public ResourceType<T> deliveredToNodes() {
        return new ResourceType<>(kind, valueType, true);
    }
}
