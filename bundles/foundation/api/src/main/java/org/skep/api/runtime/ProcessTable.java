package org.skep.api.runtime;

import java.util.List;

/**
 * The processes of a task, as {@code ps} lists them.
 *
 * @param titles the column headers
 * @param rows one row per process, with one value per column
 */
public record ProcessTable(List<String> titles, List<List<String>> rows) {}
