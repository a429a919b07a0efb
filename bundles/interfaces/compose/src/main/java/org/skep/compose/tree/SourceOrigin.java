package org.skep.compose.tree;

/**
 * The file that a value comes from.
 *
 * @param file the file name to show in messages
 * @param directory the base of relative paths in the file
 * @param environment the variables that the file is interpolated with
 */
public record SourceOrigin(String file, String directory, Environment environment) {

    /** Returns the value of a variable, and reserves memory for its use. Returns null if the variable is not set. */
    public String variable(String name) {
        String value = environment.get(name).orElse(null);
        ParserMemory.reserve(value == null ? 0 : (long) ParserMemory.BYTES_PER_CHARACTER * value.length());
        return value;
    }
}
