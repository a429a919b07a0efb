package org.skep.control.support;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;

/** Creates the errors that all object kinds share. */
public final class ControlErrors {

    private ControlErrors() {}

    public static SkepException notFound(String noun, String reference) {
        return SkepException.state(
                ErrorCodes.NOT_FOUND, "no such " + noun + ": " + ErrorValues.sanitize(reference), "");
    }

    public static SkepException nameConflict(String noun, String name) {
        return SkepException.state(
                ErrorCodes.NAME_CONFLICT,
                noun + " " + name + " already exists: name conflicts with an existing object",
                "choose another name");
    }

    public static SkepException outOfSequence(String noun, String name) {
        return SkepException.state(
                ErrorCodes.OUT_OF_SEQUENCE,
                noun + " " + name + ": update out of sequence",
                "the object was changed concurrently: inspect it and try again");
    }

    public static SkepException notSupported(String feature, String hint) {
        return SkepException.user(ErrorCodes.NOT_SUPPORTED, feature + " is not supported yet", hint);
    }
}
