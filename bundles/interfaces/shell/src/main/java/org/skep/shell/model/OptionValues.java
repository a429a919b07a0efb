package org.skep.shell.model;

import java.util.List;

/** A picocli mixin whose completion candidates depend on the command that uses the mixin. */
public interface OptionValues {

    /** @param option the longest name of any option of the command */
    List<String> valuesOf(String option);
}
