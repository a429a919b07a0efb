package org.skep.sandbox.node;

import java.util.Optional;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.skep.api.SkepException;
import org.skep.api.command.Session;
import org.skep.shell.feature.ErrorHints;

/** Names the option of {@code skep-sandbox} that a failed command requires. */
@Component(enabled = false)
public final class SandboxHints implements ErrorHints {

    private static final Pattern FILE_ERROR = Pattern.compile("(?i)no such file|no compose.yaml");

    private final Sandbox sandbox;

    @Activate
    public SandboxHints(@Reference Sandbox sandbox) {
        this.sandbox = sandbox;
    }

    @Override
    public Optional<String> hint(SkepException error, Session session) {
        if (sandbox.hasContainers()) {
            // Only Skep's client sends its directory.
            return FILE_ERROR.matcher(error.line()).find()
                            && session.environment("SKEP_PWD").isEmpty()
                    ? Optional.of(Sandbox.FILES_HINT)
                    : Optional.empty();
        }
        return error.code().equals("NO_ENGINE") || error.code().equals("NO_SUCH_DRIVER")
                ? Optional.of("for images and overlay networks, use " + Sandbox.START_CONTAINERS)
                : Optional.empty();
    }
}
