package org.skep.docker.api.testing;

import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.function.Function;

/** Stubs some methods of an interface. The other methods fail. */
public final class PartialStub {

    private PartialStub() {}

    /** @param methods functions from arguments to result, by method name */
    public static <T> T of(Class<T> type, Map<String, Function<Object[], Object>> methods) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (self, method, args) -> {
            Function<Object[], Object> known = methods.get(method.getName());
            if (known == null) {
                throw new AssertionError(type.getSimpleName() + "." + method.getName() + " was not expected");
            }
            return known.apply(args);
        }));
    }
}
