package org.skep.shell.frames;

import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The first frame that a local client sends.
 *
 * @param words the client's arguments
 * @param variables the client's environment, plus {@code SKEP_PWD} (its working directory), {@code SKEP_SCREEN}
 *     (columns and rows, if input and output are a terminal) and {@code SKEP_ANSWERS} (set if a user can see prompts on
 *     standard error and type answers)
 */
public record ClientRequest(List<String> words, Map<String, String> variables) {

    static final String WINDOW_SIZE_VARIABLE = "SKEP_SCREEN";
    static final String CAN_PROMPT_VARIABLE = "SKEP_ANSWERS";

    /** Parses the argument count, the arguments and the variables, all separated by zero bytes. */
    static ClientRequest parse(byte[] content) {
        List<String> fields = List.of(new String(content, StandardCharsets.UTF_8).split("\0", -1));
        try {
            int variablesStart = 1 + Integer.parseInt(fields.get(0));
            Map<String, String> variables = new HashMap<>();
            for (String variable : fields.subList(variablesStart, fields.size())) {
                int equals = variable.indexOf('=');
                if (equals > 0) {
                    variables.put(variable.substring(0, equals), variable.substring(equals + 1));
                }
            }
            return new ClientRequest(fields.subList(1, variablesStart), variables);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("malformed request", e);
        }
    }

    Optional<WindowSize> window() {
        return Optional.ofNullable(variables.get(WINDOW_SIZE_VARIABLE)).map(WindowSize::parse);
    }

    boolean canPrompt() {
        return variables.containsKey(CAN_PROMPT_VARIABLE);
    }

    /** Columns and rows; 0 if there is no window. */
    record WindowSize(int columns, int rows) {

        static WindowSize parse(String text) {
            if (!text.matches("\\d{1,5} \\d{1,5}")) {
                return new WindowSize(0, 0);
            }
            int space = text.indexOf(' ');
            return new WindowSize(
                    Integer.parseInt(text.substring(0, space)), Integer.parseInt(text.substring(space + 1)));
        }
    }
}
