package org.skep.shell.frames;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The first frame that a client sends.
 *
 * @param words the client's arguments
 * @param variables the client's environment, plus {@code SKEP_PWD} (its working directory), {@code SKEP_SCREEN}
 *     (columns and rows, if input and output are a terminal) and {@code SKEP_ANSWERS} (set if a user can see prompts on
 *     standard error and type answers)
 * @param withheld the variables that a remote client has sent without a value
 */
public record ClientRequest(List<String> words, Map<String, String> variables, Set<String> withheld) {

    public static final String WINDOW_SIZE_VARIABLE = "SKEP_SCREEN";
    public static final String CAN_PROMPT_VARIABLE = "SKEP_ANSWERS";

    /** Set if a remote client's file names have the syntax of Windows. */
    public static final String WINDOWS_VARIABLE = "SKEP_WINDOWS";

    /** Parses the argument count, the arguments and the variables, all separated by zero bytes. */
    static ClientRequest parse(byte[] content) {
        List<String> fields = List.of(new String(content, StandardCharsets.UTF_8).split("\0", -1));
        try {
            int variablesStart = 1 + Integer.parseInt(fields.get(0));
            Map<String, String> variables = new HashMap<>();
            Set<String> withheld = new HashSet<>();
            for (String variable : fields.subList(variablesStart, fields.size())) {
                int equals = variable.indexOf('=');
                if (equals > 0) {
                    variables.put(variable.substring(0, equals), variable.substring(equals + 1));
                } else if (equals < 0) {
                    withheld.add(variable);
                }
            }
            return new ClientRequest(fields.subList(1, variablesStart), variables, withheld);
        } catch (NumberFormatException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("malformed request", e);
        }
    }

    public byte[] encode() {
        List<String> fields = new ArrayList<>(List.of(Integer.toString(words.size())));
        fields.addAll(words);
        variables.forEach((name, value) -> fields.add(name + "=" + value));
        fields.addAll(withheld);
        return String.join("\0", fields).getBytes(StandardCharsets.UTF_8);
    }

    /** As with SSH, a shell without a terminal runs its input as a batch. */
    public ClientRequest withoutTerminal() {
        Map<String, String> remaining = new HashMap<>(variables);
        remaining.keySet().removeAll(Set.of(WINDOW_SIZE_VARIABLE, CAN_PROMPT_VARIABLE));
        return new ClientRequest(words.isEmpty() ? List.of("source", "-") : words, remaining, withheld);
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
