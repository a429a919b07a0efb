package org.skep.access.audit;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * An audit log entry: an action that a user performed or attempted. In the factory methods, {@code origin} is the
 * client's address, and {@code key} is the fingerprint of the key that opened the session.
 */
public record AuditEvent(Map<String, Object> fields) {

    /**
     * @param command with only the values that are declared as not secret
     * @param status the exit status
     */
    public static AuditEvent command(
            String user, String origin, String key, String command, int status, String result, Duration duration) {
        Map<String, Object> fields = callerFields("command", user, origin, key);
        fields.put("command", command);
        fields.put("result", result);
        fields.put("status", status);
        fields.put("ms", duration.toMillis());
        return new AuditEvent(fields);
    }

    /**
     * Creates the event for an API request.
     *
     * @param path the path without the query
     * @param status the HTTP status
     */
    public static AuditEvent request(
            String user, String origin, String method, String path, int status, Duration duration) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("event", "request");
        fields.put("user", user);
        fields.put("origin", origin);
        fields.put("method", method);
        fields.put("path", path);
        fields.put("status", status);
        fields.put("ms", duration.toMillis());
        return new AuditEvent(fields);
    }

    /** @param event {@code login}, {@code login-failed} or {@code logout} */
    public static AuditEvent session(String event, String user, String origin, String key, String result) {
        Map<String, Object> fields = callerFields(event, user, origin, key);
        fields.put("result", result);
        return new AuditEvent(fields);
    }

    /**
     * Creates an event that a command reports in addition to its own audit entry.
     *
     * @param details additional fields that the command supplies
     */
    public static AuditEvent detail(String event, String user, String origin, String key, Map<String, Object> details) {
        Map<String, Object> fields = callerFields(event, user, origin, key);
        details.forEach(fields::putIfAbsent);
        return new AuditEvent(fields);
    }

    private static Map<String, Object> callerFields(String event, String user, String origin, String key) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("event", event);
        fields.put("user", user);
        fields.put("origin", origin);
        fields.put("key", key);
        return fields;
    }
}
