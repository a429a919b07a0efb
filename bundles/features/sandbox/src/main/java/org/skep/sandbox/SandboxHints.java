package org.skep.sandbox;

import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.shell.feature.ErrorHints;

/** Names the option of {@code skep-sandbox} that a failed command requires. */
@Component(enabled = false)
public final class SandboxHints implements ErrorHints {

    private static final Pattern FILE_ERROR = Pattern.compile("(?i)no such file|read-only file system|no compose.yaml");
    private static final Pattern ABSOLUTE_DIRECTORY = Pattern.compile("(?<!\\S)(/[^\\s:\\x00]+)/");

    private final Sandbox sandbox;

    @Activate
    public SandboxHints(@Reference Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    @Override
    public Optional<String> hint(SkepException error, Session session) {
        if (sandbox.hasContainers()) {
            return FILE_ERROR.matcher(error.line()).find() ? shareHint(error.line(), session) : Optional.empty();
        }
        return error.code().equals("NO_ENGINE") || error.getMessage().contains("network driver \"overlay\"")
                ? Optional.of("for images and overlay networks, use " + Sandbox.START_CONTAINERS)
                : Optional.empty();
    }

    private Optional<String> shareHint(String error, Session session) {
        boolean writes = error.toLowerCase(Locale.ROOT).contains("read-only");
        return Stream.concat(
                        session.environment("SKEP_PWD").stream(),
                        ABSOLUTE_DIRECTORY.matcher(error).results().map(match -> match.group(1)))
                .map(Path::of)
                .filter(directory -> !sandbox.shares(directory, writes))
                .findFirst()
                .map(Sandbox::shareHint);
    }
}
