package org.skep.client.files;

import java.util.ArrayList;
import java.util.List;

/** Finds the values of a few flags in a command whose other flags the client does not know. */
final class Flags {

    private Flags() {}

    /** Accepts {@code --flag VALUE}, {@code --flag=VALUE} and {@code -fVALUE}. */
    static List<String> values(List<String> words, String... flags) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            for (String flag : flags) {
                if (word.equals(flag) && i + 1 < words.size()) {
                    values.add(words.get(i + 1));
                } else if (word.startsWith(flag + "=")) {
                    values.add(word.substring(flag.length() + 1));
                } else if (flag.length() == 2 && word.length() > 2 && word.startsWith(flag)) {
                    values.add(word.substring(2));
                }
            }
        }
        return values;
    }

    /** Returns the words that are neither flags nor the values of the given flags. */
    static List<String> operands(List<String> words, String... flagsWithValue) {
        List<String> operands = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            boolean isValue = i > 0 && List.of(flagsWithValue).contains(words.get(i - 1));
            if (!isValue && (word.equals("-") || !word.startsWith("-"))) {
                operands.add(word);
            }
        }
        return operands;
    }
}
