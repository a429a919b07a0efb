package org.skep.api.runtime;

/**
 * A generic resource that a node offers and tasks reserve. It is either a number of identical units or one named unit.
 *
 * @param kind the kind of resource, such as {@code gpu}
 * @param name the name of the unit; empty for a discrete resource
 */
public record GenericResource(String kind, String name, long amount) {

    public static GenericResource named(String kind, String name) {
        return new GenericResource(kind, name, 1);
    }

    public static GenericResource discrete(String kind, long amount) {
        return new GenericResource(kind, "", amount);
    }
}
