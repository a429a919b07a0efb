package org.skep.command.support.value;

import java.math.BigInteger;
import java.util.regex.Pattern;

/** Parses integer flag values and checks their range. */
public final class NumberParser {

    /** A larger number is almost certainly a typo. */
    public static final long MAX_REPLICAS = 1_000_000;

    private static final Pattern NUMBER = Pattern.compile("-?\\d+");

    private NumberParser() {}

    public static long replicas(String text) {
        return upTo(text, "a number of replicas", MAX_REPLICAS);
    }

    public static long attempts(String text) {
        return upTo(text, "a number of attempts", Integer.MAX_VALUE);
    }

    public static int retries(String text) {
        return (int) upTo(text, "a number of retries", Integer.MAX_VALUE);
    }

    /** Parses a task limit, such as update parallelism or replicas per node. */
    public static long tasks(String text) {
        return upTo(text, "a number of tasks", MAX_REPLICAS);
    }

    /** Parses a number of tasks that must be at least 1. */
    public static int parallelism(String text) {
        return (int) between(text, "a number of tasks", 1, MAX_REPLICAS);
    }

    /** Parses the number of finished tasks to keep; -1 means all. */
    public static long historyLimit(String text) {
        return between(text, "a number of tasks", -1, Integer.MAX_VALUE);
    }

    public static long processes(String text) {
        return upTo(text, "a number of processes", Integer.MAX_VALUE);
    }

    public static long oomScore(String text) {
        return between(text, "an OOM score", -1000, 1000);
    }

    /** Parses a swappiness; -1 means the system default. */
    public static long swappiness(String text) {
        return between(text, "a swappiness", -1, 100);
    }

    /** Parses a number of log lines; returns -1 for {@code all}. */
    public static long tail(String text) {
        return text.equals("all") ? -1 : upTo(text, "a number of lines or 'all'", Integer.MAX_VALUE);
    }

    /** @param description describes the expected value for errors, such as {@code a number of lines} */
    public static long upTo(String text, String description, long max) {
        return between(text, description, 0, max);
    }

    private static long between(String text, String description, long min, long max) {
        if (!NUMBER.matcher(text).matches()) {
            throw ValueErrors.invalid(text, description, "use " + min + " to " + max);
        }
        BigInteger number = new BigInteger(text);
        if (number.compareTo(BigInteger.valueOf(min)) < 0 || number.compareTo(BigInteger.valueOf(max)) > 0) {
            throw ValueErrors.invalid(text, description, "use " + min + " to " + max);
        }
        return number.longValue();
    }
}
