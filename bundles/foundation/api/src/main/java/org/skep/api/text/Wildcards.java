package org.skep.api.text;

/** Matches names against patterns in which {@code *} stands for any text. Unlike a regular expression, never backtracks. */
public final class Wildcards {

    private Wildcards() {}

    public static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1 || !name.startsWith(parts[0])) {
            return pattern.equals(name);
        }
        int position = parts[0].length();
        for (int i = 1; i < parts.length - 1; i++) {
            int found = name.indexOf(parts[i], position);
            if (found < 0) {
                return false;
            }
            position = found + parts[i].length();
        }
        return name.substring(position).endsWith(parts[parts.length - 1]);
    }
}
