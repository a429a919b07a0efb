package org.skep.history;

import java.util.Arrays;

/**
 * A fixed number of values, indexed by the number of steps since the epoch. Each entry records its lap, so that gaps
 * and changes of the clock need no special handling. Not thread-safe.
 */
final class Ring {

    private final float[] values;
    private final short[] laps;

    Ring(int length) {
        values = new float[length];
        laps = new short[length];
        Arrays.fill(values, Float.NaN);
    }

    /** Returns NaN if the step has no value. */
    float get(long step) {
        int index = Math.floorMod(step, values.length);
        return laps[index] == lap(step) ? values[index] : Float.NaN;
    }

    void set(long step, float value) {
        int index = Math.floorMod(step, values.length);
        values[index] = value;
        laps[index] = lap(step);
    }

    private short lap(long step) {
        return (short) Math.floorDiv(step, values.length);
    }
}
