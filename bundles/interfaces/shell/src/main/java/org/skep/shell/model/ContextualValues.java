package org.skep.shell.model;

import java.util.List;
import picocli.CommandLine.Model.ArgSpec;

/** A command whose completion candidates depend on the parameters that the user has typed. */
public interface ContextualValues {

    /** Must not throw. */
    List<String> valuesOf(ArgSpec argument, List<String> parameters);
}
