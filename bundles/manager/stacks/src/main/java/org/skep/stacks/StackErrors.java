package org.skep.stacks;

import java.util.function.Supplier;
import org.skep.api.SkepException;

/** Adds the name of the failing object to an error in a stack deployment. */
final class StackErrors {

    private StackErrors() {}

    static <T> T withObjectName(String object, Supplier<T> work) {
        try {
            return work.get();
        } catch (SkepException e) {
            if (e.getMessage().contains(object)) {
                throw e;
            }
            throw new SkepException(e.kind(), e.code(), object + ": " + e.getMessage(), e.hint(), e);
        }
    }
}
