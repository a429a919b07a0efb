package org.skep.control.server.content;

import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.skep.api.SkepException;
import org.skep.control.FileDefaults;
import org.skep.control.support.ErrorValues;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.FileTarget;
import org.skep.protocol.Mount;
import org.skep.store.View;

/** Resolves and validates a service's references to secrets and configs. */
public final class ContentReferenceResolver {

    private static final int MAX_MODE = 07777;
    /** The largest valid user or group ID. The next value, 0xFFFFFFFF, is -1 as a 32-bit number. */
    private static final long MAX_OWNER_ID = 0xFFFF_FFFEL;

    private static final Pattern OWNER_ID = Pattern.compile("\\d{1,10}");

    /** Rejects control characters, ".." components, and paths that end in "/" or in a "." component. */
    private static final Pattern VALID_PATH = Pattern.compile("(?!(.*/)?\\.{0,2}$)(?!(.*/)?\\.\\./)[^\\p{Cntrl}]+");

    private static final Pattern VARIABLE_NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_.-]{0,199}");

    private ContentReferenceResolver() {}

    /**
     * Fills in the version, path, owner and mode of each reference.
     *
     * @param before the previous container specification; existing references keep their version, and new references
     *     get the newest version
     */
    public static ContainerSpec resolve(ContainerSpec container, ContainerSpec before, View view) {
        ContainerSpec resolved = container;
        for (ContentKind<?> kind : ContentKind.ALL) {
            resolved = resolve(new ContentReader<>(kind, view), resolved, before);
        }
        checkTargetsUnique(resolved);
        checkVariables(resolved);
        return resolved;
    }

    private static <T extends Message> ContainerSpec resolve(
            ContentReader<T> contents, ContainerSpec container, ContainerSpec before) {
        List<ContentReference> references = contents.kind().references().apply(container);
        if (references.isEmpty()) {
            return container;
        }
        Set<String> previousVersionIds = contents.kind().references().apply(before).stream()
                .map(ContentReference::id)
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toSet());
        return contents.kind()
                .withReferences()
                .apply(
                        container,
                        references.stream()
                                .map(reference -> previousVersionIds.contains(reference.id())
                                        ? resolveToKeptVersion(contents, reference)
                                        : resolveToNewestVersion(contents, reference))
                                .toList());
    }

    private static ContentReference resolveToKeptVersion(ContentReader<?> contents, ContentReference reference) {
        String noun = contents.kind().noun();
        if (contents.version(reference.id()).isEmpty()) {
            String name = contents.find(reference.name()).name();
            throw SkepException.state(
                    "NO_SUCH_VERSION",
                    noun + " " + name + " no longer has the requested version",
                    "\"" + noun + " history " + name + "\" lists the available versions");
        }
        return complete(
                noun, reference, reference.id(), contents.find(reference.id()).name());
    }

    private static ContentReference resolveToNewestVersion(ContentReader<?> contents, ContentReference reference) {
        String noun = contents.kind().noun();
        StoredContent first = contents.find(reference.id().isEmpty() ? reference.name() : reference.id());
        if (!reference.id().isEmpty()
                && !reference.name().isEmpty()
                && !reference.name().equals(first.name())) {
            throw invalid(
                    noun + " " + reference.id() + " is called " + first.name() + ", not "
                            + ErrorValues.sanitize(reference.name()),
                    "give its name or its ID");
        }
        return complete(noun, reference, contents.newest(first).id(), first.name());
    }

    private static ContentReference complete(String noun, ContentReference reference, String id, String name) {
        if (!reference.env().isEmpty()) {
            return reference.withVersion(id, name);
        }
        FileTarget complete = FileDefaults.apply(reference.file(), name);
        String prefix = noun + " " + name + ": ";
        if (!VALID_PATH.matcher(complete.getName()).matches()) {
            throw invalid(
                    prefix + "\"" + ErrorValues.sanitize(complete.getName()) + "\" is not a valid file path",
                    "a name, or a path without ..");
        }
        for (String owner : List.of(complete.getUid(), complete.getGid())) {
            if (!OWNER_ID.matcher(owner).matches() || Long.parseLong(owner) > MAX_OWNER_ID) {
                throw invalid(
                        prefix + "\"" + ErrorValues.sanitize(owner) + "\" is not a valid user or group ID", "a number");
            }
        }
        if (complete.getMode() < 0 || complete.getMode() > MAX_MODE) {
            throw invalid(
                    prefix + "the mode 0" + Integer.toOctalString(complete.getMode()) + " is too large",
                    "use an octal mode such as 0440");
        }
        return new ContentReference(id, name, complete, "");
    }

    private static void checkTargetsUnique(ContainerSpec container) {
        Set<String> usedTargets =
                container.getMountsList().stream().map(Mount::getTarget).collect(Collectors.toCollection(HashSet::new));
        for (ContentKind<?> kind : ContentKind.ALL) {
            for (ContentReference reference : kind.references().apply(container)) {
                String target = Path.of(kind.directory())
                        .resolve(reference.file().getName())
                        .normalize()
                        .toString();
                if (reference.env().isEmpty() && !usedTargets.add(target)) {
                    throw invalid(
                            kind.noun() + " " + reference.name() + ": the target " + ErrorValues.sanitize(target)
                                    + " is already in use",
                            "choose another target");
                }
            }
        }
    }

    private static void checkVariables(ContainerSpec container) {
        Set<String> usedNames = container.getEnvList().stream()
                .map(entry -> entry.split("=", 2)[0])
                .collect(Collectors.toCollection(HashSet::new));
        for (ContentReference reference : ContentKind.SECRET.references().apply(container)) {
            if (reference.env().isEmpty()) {
                continue;
            }
            String prefix = "secret " + reference.name() + ": ";
            if (!VARIABLE_NAME.matcher(reference.env()).matches()) {
                throw invalid(
                        prefix + "\"" + ErrorValues.sanitize(reference.env()) + "\" is not a valid variable name",
                        "use letters, digits and '_', and do not start with a digit");
            }
            if (!reference.file().equals(FileTarget.getDefaultInstance())) {
                throw invalid(
                        prefix + "env cannot be combined with target, uid, gid or mode",
                        "add the secret a second time for the file");
            }
            if (!usedNames.add(reference.env())) {
                throw invalid(
                        prefix + "the variable " + reference.env() + " is already set",
                        "remove the other definition, or choose another variable");
            }
        }
    }

    private static SkepException invalid(String message, String hint) {
        return SkepException.user("INVALID_FILE", message, hint);
    }
}
