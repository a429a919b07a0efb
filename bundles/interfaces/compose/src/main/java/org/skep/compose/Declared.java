package org.skep.compose;

/**
 * A declared resource: a network, volume, secret or config in the top-level section of a project.
 *
 * @param spec the spec, with the full name, such as {@code shop_data}
 * @param external whether the resource is managed outside the project, in which case the spec has only a name
 * @param location the file, line and column of an external resource, used to report that it is missing; otherwise empty
 */
public record Declared<S>(S spec, boolean external, String location) {

    public Declared(S spec, boolean external) {
        this(spec, external, "");
    }
}
