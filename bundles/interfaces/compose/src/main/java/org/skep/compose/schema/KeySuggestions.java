package org.skep.compose.schema;

import java.util.Comparator;
import java.util.Optional;

/** Suggests the intended key for a misspelled or misplaced key. */
final class KeySuggestions {

    private static final int MAX_DISTANCE = 2;

    private KeySuggestions() {}

    /** Returns a suffix for the error message, or an empty string if there is no suggestion. */
    static String hint(String name, KeyTable<?> keys) {
        Optional<String> closest = keys.all().stream()
                .map(SchemaKey::name)
                .filter(key -> editDistance(name, key) <= Math.min(MAX_DISTANCE, key.length() / 2))
                .min(Comparator.comparingInt(key -> editDistance(name, key)));
        if (closest.isPresent()) {
            return "; did you mean '" + closest.get() + "'?";
        }
        return keys.all().stream()
                .filter(key -> key.nestedKeys().stream()
                        .flatMap(nested -> nested.all().stream())
                        .anyMatch(inner -> inner.name().equals(name)))
                .findFirst()
                .map(key -> "; it belongs under '" + key.name() + "'")
                .orElse("");
    }

    /**
     * Counts substitutions, insertions, deletions and adjacent swaps. Ignores case, and treats {@code -} as {@code _}.
     */
    static int editDistance(String first, String second) {
        String a = normalize(first);
        String b = normalize(second);
        if (Math.abs(a.length() - b.length()) > MAX_DISTANCE) {
            return MAX_DISTANCE + 1;
        }
        int[][] distances = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                distances[i][j] = i == 0 || j == 0 ? i + j : cellDistance(distances, a, b, i, j);
            }
        }
        return distances[a.length()][b.length()];
    }

    private static int cellDistance(int[][] distances, String a, String b, int i, int j) {
        int substitutionCost = a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1;
        int min = Math.min(
                distances[i - 1][j - 1] + substitutionCost, 1 + Math.min(distances[i - 1][j], distances[i][j - 1]));
        boolean swapped = i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1);
        return swapped ? Math.min(min, distances[i - 2][j - 2] + 1) : min;
    }

    private static String normalize(String name) {
        return name.toLowerCase(java.util.Locale.ROOT).replace('-', '_');
    }
}
