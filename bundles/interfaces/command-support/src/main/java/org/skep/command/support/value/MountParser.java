package org.skep.command.support.value;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import org.skep.protocol.Mount;
import org.skep.protocol.Mount.BindOptions.Propagation;
import org.skep.protocol.value.ByteSize;

/** Parses {@code --mount}: {@code type=volume,source=data,target=/data[,readonly]} and the options of each type. */
public final class MountParser {

    private MountParser() {}

    public static Mount parse(String text) {
        Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.VOLUME);
        for (CsvOptions.Field field : CsvOptions.fields(text)) {
            apply(field, mount, text);
        }
        check(mount, text);
        return mount.build();
    }

    private static void apply(CsvOptions.Field field, Mount.Builder mount, String text) {
        switch (field.key()) {
            case "type" -> mount.setType(type(field.requiredValue(text), text));
            case "source", "src" -> mount.setSource(field.requiredValue(text));
            case "target", "dst", "destination" -> mount.setTarget(field.requiredValue(text));
            case "readonly", "ro" -> mount.setReadonly(field.booleanValue(text));
            case "consistency" ->
                mount.setConsistency(parseEnum(Mount.Consistency.class, field.requiredValue(text), field.key(), text));
            case "bind-propagation" ->
                mount.getBindOptionsBuilder()
                        .setPropagation(parseEnum(Propagation.class, field.requiredValue(text), field.key(), text));
            case "bind-recursive" -> setBindRecursive(field.requiredValue(text), mount, text);
            case "bind-create-src" -> mount.getBindOptionsBuilder().setCreatemountpoint(field.booleanValue(text));
            case "volume-nocopy" -> mount.getVolumeOptionsBuilder().setNocopy(field.booleanValue(text));
            case "volume-subpath" -> mount.getVolumeOptionsBuilder().setSubpath(field.requiredValue(text));
            case "volume-driver" ->
                mount.getVolumeOptionsBuilder().getDriverConfigBuilder().setName(field.requiredValue(text));
            case "volume-label" -> {
                KeyValue label = KeyValue.parse(field.requiredValue(text));
                mount.getVolumeOptionsBuilder().putLabels(label.key(), label.value());
            }
            case "volume-opt" -> {
                KeyValue option = KeyValue.parse(field.requiredValue(text));
                mount.getVolumeOptionsBuilder().getDriverConfigBuilder().putOptions(option.key(), option.value());
            }
            case "tmpfs-size" -> mount.getTmpfsOptionsBuilder().setSizeBytes(ByteSize.parse(field.requiredValue(text)));
            case "tmpfs-mode" -> mount.getTmpfsOptionsBuilder().setMode(parseOctal(field.requiredValue(text), text));
            default ->
                throw ValueErrors.invalid(
                        text,
                        "a mount",
                        "'" + ValueErrors.printable(field.key())
                                + "' is unknown: use type, source, target, readonly, ...");
        }
    }

    private static void check(Mount.Builder mount, String text) {
        String source = mount.getSource();
        if (mount.getTarget().isEmpty()) {
            throw ValueErrors.invalid(text, "a mount", "target is missing: add a field such as target=/data");
        }
        if (!mount.getTarget().startsWith("/")) {
            throw ValueErrors.invalid(
                    text, "a mount", "the target '" + ValueErrors.printable(mount.getTarget()) + "' is not absolute");
        }
        switch (mount.getType()) {
            case BIND -> {
                if (!source.startsWith("/")) {
                    throw ValueErrors.invalid(text, "a bind mount", "the source must be an absolute path");
                }
            }
            case TMPFS -> {
                if (!source.isEmpty()) {
                    throw ValueErrors.invalid(text, "a tmpfs mount", "it must not have a source");
                }
            }
            default -> {
                if (source.startsWith("/")) {
                    throw ValueErrors.invalid(
                            text, "a volume mount", "the source must be a volume name; use type=bind to mount a path");
                }
            }
        }
        boolean hasOptionsOfOtherType = mount.hasBindOptions() && mount.getType() != Mount.Type.BIND
                || mount.hasVolumeOptions() && mount.getType() != Mount.Type.VOLUME
                || mount.hasTmpfsOptions() && mount.getType() != Mount.Type.TMPFS;
        if (hasOptionsOfOtherType) {
            throw ValueErrors.invalid(
                    text, "a mount", "an option does not apply to mounts of type " + print(mount.getType()));
        }
    }

    public static String print(Mount.Type type) {
        return type.name().toLowerCase(Locale.ROOT);
    }

    private static Mount.Type type(String value, String text) {
        return switch (value) {
            case "volume" -> Mount.Type.VOLUME;
            case "bind" -> Mount.Type.BIND;
            case "tmpfs" -> Mount.Type.TMPFS;
            case "npipe", "cluster", "image" ->
                throw ValueErrors.error(
                        "'" + ValueErrors.printable(text) + "': mounts of type " + value + " aren't supported yet");
            default ->
                throw ValueErrors.invalid(
                        text,
                        "a mount",
                        "type must be volume, bind or tmpfs, not '" + ValueErrors.printable(value) + "'");
        };
    }

    private static void setBindRecursive(String value, Mount.Builder mount, String text) {
        Mount.BindOptions.Builder bind = mount.getBindOptionsBuilder();
        switch (value) {
            case "enabled" -> bind.setNonrecursive(false);
            case "disabled" -> bind.setNonrecursive(true);
            case "writable" -> bind.setReadonlynonrecursive(true);
            case "readonly" -> bind.setReadonlyforcerecursive(true);
            default ->
                throw ValueErrors.invalid(
                        text, "a mount", "bind-recursive must be enabled, disabled, writable or readonly");
        }
    }

    private static int parseOctal(String value, String text) {
        if (!value.matches("[0-7]{1,5}")) {
            throw ValueErrors.invalid(text, "a mount", "tmpfs-mode must be octal, such as 1770");
        }
        return Integer.parseInt(value, 8);
    }

    private static <E extends Enum<E>> E parseEnum(Class<E> type, String value, String key, String text) {
        return Arrays.stream(type.getEnumConstants())
                .filter(e -> !e.name().equals("UNRECOGNIZED"))
                .filter(e -> e.name().toLowerCase(Locale.ROOT).equals(value))
                .findFirst()
                .orElseThrow(() -> ValueErrors.invalid(
                        text,
                        "a mount",
                        key + " must be one of "
                                + Arrays.stream(type.getEnumConstants())
                                        .map(Enum::name)
                                        .filter(name -> !name.equals("UNRECOGNIZED"))
                                        .map(name -> name.toLowerCase(Locale.ROOT))
                                        .collect(Collectors.joining(", "))));
    }
}
