package org.skep.allocator;

/** Thrown when an address, port or network cannot be allocated. The message becomes the task's error. */
final class NotAllocatableException extends Exception {

    private final String holder;

    NotAllocatableException(String message) {
        this(message, "");
    }

    /** @param holder the ID of the object that holds the requested resource */
    NotAllocatableException(String message, String holder) {
        super(message);
        this.holder = holder;
    }

    /** Returns the ID of the object that holds the requested resource, or an empty string. */
    String holder() {
        return holder;
    }
}
