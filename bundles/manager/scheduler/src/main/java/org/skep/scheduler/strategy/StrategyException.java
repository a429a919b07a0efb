package org.skep.scheduler.strategy;

/** Thrown when a placement strategy is missing or fails. The message becomes the task's error. */
public final class StrategyException extends RuntimeException {

    private StrategyException(String message) {
        super(message);
    }

    public static StrategyException missing(String name) {
        return new StrategyException("placement strategy " + name + " is not installed");
    }

    static StrategyException failed(String name, String reason) {
        return new StrategyException("placement strategy " + name + " failed: " + reason);
    }
}
