package org.skep.compose;

/**
 * A network, volume, secret or config that a project declares.
 *
 * @param spec with its full name, such as {@code shop_data}
 * @param external it exists already, and the project neither creates nor changes it: the specification has but its name
 * @param location file, line and column of an external object, for the message if it is missing; empty for other objects
 */
public record Declared<S>(S spec, boolean external, String location) {

    public Declared(S spec, boolean external) {
        this(spec, external, "");
    }
}
