package org.skep.api.text;

/**
 * A bounded character sequence that limits regular expression backtracking. It throws {@link Exhausted} after a fixed
 * number of character reads. Use a new instance for each match.
 */
public final class Patience implements CharSequence {

    /** Enough for any reasonable expression on one line. */
    private static final int MAX_READS = 5_000_000;

    private final CharSequence text;
    /** A one-element array, so that subsequences share the counter. */
    private final int[] sharedReadCount;

    public Patience(CharSequence text) {
        this(text, new int[1]);
    }

    private Patience(CharSequence text, int[] sharedReadCount) {
        this.text = text;
        this.sharedReadCount = sharedReadCount;
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public char charAt(int index) {
        if (++sharedReadCount[0] > MAX_READS) {
            throw new Exhausted();
        }
        return text.charAt(index);
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return new Patience(text.subSequence(start, end), sharedReadCount);
    }

    @Override
    public String toString() {
        return text.toString();
    }

    /** Thrown when the limit on character reads is exceeded. */
    public static final class Exhausted extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private Exhausted() {
            // No stack trace is needed, because callers always catch this exception.
            super(null, null, false, false);
        }
    }
}
