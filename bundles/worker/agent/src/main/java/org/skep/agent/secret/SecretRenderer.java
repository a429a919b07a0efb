package org.skep.agent.secret;

import com.google.protobuf.ByteString;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.skep.api.SkepException;
import org.skep.protocol.ContainerSpec;
import org.skep.protocol.Task;
import org.skep.template.task.TaskTemplates;

/** Produces the content of a task's secret and config files, and expands those that are templates. */
public final class SecretRenderer {

    private final SecretCache cache;
    private final Supplier<TaskTemplates.NodeFields> nodeInfo;

    /** @param nodeInfo supplies this node's values for templates; may block */
    public SecretRenderer(SecretCache cache, Supplier<TaskTemplates.NodeFields> nodeInfo) {
        this.cache = cache;
        this.nodeInfo = nodeInfo;
    }

    /** @throws SkepException if a template cannot be expanded; the task is rejected */
    ByteString content(SecretOrConfigReference reference, Task task) {
        SecretCache.Content content = cache.get(reference);
        if (!content.isTemplate()) {
            return content.data();
        }
        String template = decodeText(reference, content);
        AtomicBoolean involvesSecret = new AtomicBoolean(reference.isSecret());
        ContainerSpec container = task.getSpec().getContainer();
        try {
            String expanded = TaskTemplates.expand(
                    task,
                    nodeInfo.get(),
                    template,
                    Map.of(
                            "secret",
                            target -> {
                                String value = referencedContent(container, /* secret= */ true, target);
                                involvesSecret.set(true);
                                return value;
                            },
                            "config",
                            target -> referencedContent(container, /* secret= */ false, target),
                            "env",
                            name -> environmentVariable(container, name)));
            return ByteString.copyFromUtf8(expanded);
        } catch (SkepException e) {
            // Hide the original message if it could quote a secret.
            String problem = involvesSecret.get()
                    ? "its template is invalid or cannot be expanded for this task"
                    : e.getMessage();
            throw SkepException.user("TEMPLATE_INVALID", reference + ": " + problem, "");
        }
    }

    /**
     * Returns the secret or config that a template refers to by its target path. The content is returned as stored,
     * because templates are not expanded recursively.
     */
    private String referencedContent(ContainerSpec container, boolean secret, String target) {
        SecretOrConfigReference found = SecretOrConfigReference.of(container).stream()
                .filter(reference -> reference.isSecret() == secret)
                .filter(reference ->
                        List.of(reference.file().getName(), reference.target()).contains(target))
                .findFirst()
                .orElseThrow(() -> SkepException.user(
                        "TEMPLATE_INVALID",
                        "the task has no " + (secret ? "secret" : "config") + " at '" + target + "'",
                        ""));
        return decodeText(found, cache.get(found));
    }

    private static String decodeText(SecretOrConfigReference reference, SecretCache.Content content) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(content.data().asReadOnlyByteBuffer())
                    .toString();
        } catch (CharacterCodingException e) {
            throw SkepException.user(
                    "TEMPLATE_INVALID", reference + " is not valid UTF-8 text and cannot be used in a template", "");
        }
    }

    private static String environmentVariable(ContainerSpec container, String name) {
        return container.getEnvList().stream()
                .filter(entry -> entry.startsWith(name + "="))
                .map(entry -> entry.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }
}
