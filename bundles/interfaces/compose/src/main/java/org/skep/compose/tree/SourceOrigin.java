package org.skep.compose.tree;

import java.util.Map;

/**
 * The file that a value comes from.
 *
 * @param file the file name to show in messages
 * @param directory the base of relative paths in the file
 * @param environment the variables that the file is interpolated with
 */
public record SourceOrigin(String file, String directory, Map<String, String> environment) {}
