package org.skep.command.support.value;

import org.skep.protocol.FileTarget;

/**
 * The value of {@code --secret} or {@code --config}: a name, or
 * {@code source=NAME,target=PATH,uid=ID,gid=ID,mode=0440}. The manager fills in defaults for omitted fields. A secret
 * also accepts {@code source=NAME,env=VARIABLE}.
 */
public record SecretOrConfigOption(String source, FileTarget file, String env) {

    private static final String EXPECTED_VALUE = "a secret or config reference";

    public static SecretOrConfigOption parse(String text) {
        if (!text.contains("=")) {
            return requireSource(text, FileTarget.getDefaultInstance(), "", text);
        }
        String source = "";
        String env = "";
        FileTarget.Builder file = FileTarget.newBuilder();
        for (CsvOptions.Field field : CsvOptions.fields(text)) {
            switch (field.key()) {
                case "source", "src" -> source = field.requiredValue(text);
                case "target" -> file.setName(field.requiredValue(text));
                case "env" -> env = variable(field, text);
                case "uid" -> file.setUid(id(field, text));
                case "gid" -> file.setGid(id(field, text));
                case "mode" -> file.setMode(mode(field.requiredValue(text), text));
                default ->
                    throw ValueErrors.invalid(
                            text,
                            EXPECTED_VALUE,
                            "'" + ValueErrors.printable(field.key())
                                    + "' is not source, target, env, uid, gid or mode");
            }
        }
        return requireSource(source, file.build(), env, text);
    }

    private static SecretOrConfigOption requireSource(String source, FileTarget file, String env, String text) {
        if (source.isBlank()) {
            throw ValueErrors.invalid(text, EXPECTED_VALUE, "its source is missing, such as source=NAME");
        }
        return new SecretOrConfigOption(source, file, env);
    }

    private static String variable(CsvOptions.Field field, String text) {
        String name = field.requiredValue(text);
        if (name.isEmpty()) {
            throw ValueErrors.invalid(text, EXPECTED_VALUE, "env needs the name of a variable, such as env=TOKEN");
        }
        return name;
    }

    private static String id(CsvOptions.Field field, String text) {
        String id = field.requiredValue(text);
        if (!id.matches("\\d{1,10}")) {
            throw ValueErrors.invalid(
                    text,
                    EXPECTED_VALUE,
                    field.key() + " must be a number, because names are defined only inside the image");
        }
        return id;
    }

    private static int mode(String value, String text) {
        if (!value.matches("0?[0-7]{3,4}")) {
            throw ValueErrors.invalid(text, EXPECTED_VALUE, "mode must be octal, such as 0440");
        }
        return Integer.parseInt(value, 8);
    }
}
