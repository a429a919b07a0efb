package org.skep.simulation.manager;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.stream.Stream;
import org.junit.platform.commons.support.ReflectionSupport;

/** Calls the methods of components that only the OSGi runtime calls, and that are therefore not public. */
final class Lifecycle {

    private Lifecycle() {}

    static void call(Object component, String name, Object... arguments) {
        Method method = Stream.of(component.getClass().getDeclaredMethods())
                .filter(found -> found.getName().equals(name) && found.getParameterCount() == arguments.length)
                .findFirst()
                .orElseThrow();
        ReflectionSupport.invokeMethod(method, component, arguments);
    }

    /** Uses the constructor that has this number of parameters. */
    static <T> T create(Class<T> type, Object... arguments) {
        try {
            Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                    .filter(found -> found.getParameterCount() == arguments.length)
                    .findFirst()
                    .orElseThrow();
            constructor.setAccessible(true);
            return type.cast(constructor.newInstance(arguments));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
