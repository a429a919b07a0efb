package org.skep.command.support.field;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.skep.command.support.KeyValueLayout;
import org.skep.command.support.value.SecretOrConfigOption;
import org.skep.command.support.value.ValueErrors;
import org.skep.docker.json.ContainerFields;
import org.skep.docker.json.Field;
import org.skep.docker.json.FileUse;

/** The service settings for secrets and configs. */
final class FileFields {

    static final List<ServiceSetting<?>> ALL = List.of(
            setting("Secret", ContainerFields.SECRETS, FlagCandidates::secrets),
            setting("Config", ContainerFields.CONFIGS, FlagCandidates::configs));

    private FileFields() {}

    private static ServiceSetting<?> setting(
            String noun, Field<List<FileUse>> field, Function<FlagCandidates, Iterable<String>> candidates) {
        String flag = noun.toLowerCase(Locale.ROOT);
        boolean isSecret = flag.equals("secret");
        FlagType<FileUse> type = FlagType.of(noun.toUpperCase(Locale.ROOT), text -> parse(text, isSecret))
                .withCandidates(candidates);
        FlagType<List<FileUse>> listType = type.list()
                .withChangeFormatter(
                        ChangeFormatter.forList(Function.identity(), FileFields::summary, FileFields::describe));
        return ServiceSetting.of(field, listType)
                .lines(noun + "s", (layout, references) -> references.forEach(reference -> print(reference, layout)))
                .flags(
                        "--" + flag,
                        noun + "s to expose to the service: NAME, or source=NAME,target=PATH,uid=0,gid=0,mode=0440"
                                + (isSecret ? ", or source=NAME,env=VARIABLE" : ""),
                        type,
                        (references, added) -> CollectionEdits.replacing(references, FileFields::key, added),
                        FlagType.text(noun.toUpperCase(Locale.ROOT)).withCandidates(candidates),
                        (references, removed) -> references.stream()
                                .filter(reference ->
                                        !removed.contains(reference.name()) && !removed.contains(reference.id()))
                                .toList());
    }

    private static FileUse parse(String text, boolean isSecret) {
        SecretOrConfigOption option = SecretOrConfigOption.parse(text);
        if (!isSecret && !option.env().isEmpty()) {
            throw ValueErrors.invalid(text, "a config reference", "env is only for secrets; use --env");
        }
        return new FileUse("", option.source(), option.file(), option.env());
    }

    /**
     * Identifies a file by name and target path, because one secret or config can be mounted at several paths. A
     * variable is identified by the variable's name.
     */
    private static List<String> key(FileUse reference) {
        if (!reference.env().isEmpty()) {
            return List.of(reference.env());
        }
        return List.of(
                reference.name(),
                reference.file().getName().isEmpty()
                        ? reference.name()
                        : reference.file().getName());
    }

    /**
     * Returns the name, with the version number if there is one. From the second version on, the ID has the form
     * {@code ID.VERSION}.
     */
    private static String describe(FileUse reference) {
        int versionSeparator = reference.id().indexOf('.');
        return versionSeparator < 0
                ? summary(reference)
                : summary(reference) + " (version " + reference.id().substring(versionSeparator + 1) + ")";
    }

    private static String summary(FileUse reference) {
        return reference.env().isEmpty() ? reference.name() : "source=" + reference.name() + ",env=" + reference.env();
    }

    private static void print(FileUse reference, KeyValueLayout layout) {
        if (reference.env().isEmpty()) {
            layout.field("Target", reference.file().getName());
        } else {
            layout.field("Variable", reference.env());
        }
        layout.field(" Source", reference.name());
    }
}
