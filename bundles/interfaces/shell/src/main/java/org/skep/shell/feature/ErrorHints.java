package org.skep.shell.feature;

import java.util.Optional;
import org.skep.api.SkepException;
import org.skep.api.command.Session;

/** Lets a feature add advice to the errors of other bundles' commands. */
public interface ErrorHints {

    /** Returns what the user can do about the error, in addition to the error's own hint. */
    Optional<String> hint(SkepException error, Session session);
}
