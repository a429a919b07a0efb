package org.skep.protocol.value;

import java.math.BigDecimal;
import java.math.MathContext;

/** Formats sizes as Docker does in tables. */
public final class DecimalSize {
    private static final String[] DECIMAL_UNITS = {"B", "kB", "MB", "GB", "TB", "PB"};
    private static final MathContext THREE_DIGITS = new MathContext(3);

    private DecimalSize() {}

    /** Formats a size with three significant digits in decimal units, such as {@code 1.26kB}. */
    public static String print(long bytes) {
        BigDecimal value = BigDecimal.valueOf(bytes);
        int unit = 0;
        while (value.compareTo(BigDecimal.valueOf(1000)) >= 0 && unit < DECIMAL_UNITS.length - 1) {
            value = value.movePointLeft(3);
            unit++;
        }
        BigDecimal rounded = value.round(THREE_DIGITS).stripTrailingZeros();
        return (rounded.scale() < 0 ? rounded.setScale(0) : rounded).toPlainString() + DECIMAL_UNITS[unit];
    }
}
