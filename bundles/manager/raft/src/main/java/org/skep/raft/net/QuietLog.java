package org.skep.raft.net;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import org.jgroups.logging.Log;

/** Wraps a JGroups log that reports harmless events as errors, such as a connection closed by the peer. */
final class QuietLog {

    private QuietLog() {}

    /** Returns a log that writes warnings and errors at {@code debug} level. */
    static Log of(Log log) {
        return (Log) Proxy.newProxyInstance(
                QuietLog.class.getClassLoader(),
                new Class<?>[] {Log.class},
                (proxy, method, arguments) -> forward(log, method, arguments));
    }

    private static Object forward(Log log, Method method, Object[] arguments) throws Throwable {
        boolean aboveInfo = switch (method.getName()) {
            case "fatal", "error", "warn" -> true;
            default -> false;
        };
        Method quiet = aboveInfo ? Log.class.getMethod("debug", method.getParameterTypes()) : method;
        try {
            return quiet.invoke(log, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
