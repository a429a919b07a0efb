package org.skep.daemon;

/** Sets the context class loader. The bundle {@code plugins} adds calls of this class to the methods of plug-ins. */
public final class PluginContext {

    private PluginContext() {}

    /** Returns the previous context class loader. */
    public static ClassLoader enter(Class<?> caller) {
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        set(caller.getClassLoader());
        return previous;
    }

    public static void set(ClassLoader loader) {
        try {
            Thread.currentThread().setContextClassLoader(loader);
        } catch (SecurityException e) {
            // Threads of the JDK, such as that of a Cleaner, cannot have a context class loader.
        }
    }
}
