package org.skep.compose.mapping;

import com.google.protobuf.ByteString;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.skep.compose.Build;
import org.skep.compose.Dialect;
import org.skep.compose.SwarmNames;
import org.skep.compose.schema.ValuePath;
import org.skep.compose.tree.ProblemCollector;
import org.skep.protocol.Annotations;
import org.skep.protocol.Driver;
import org.skep.protocol.NetworkSpec;
import org.skep.protocol.VolumeSpec;

/** Collects the keys of one top-level network, volume, secret or config. */
final class ResourceDraft {

    private static final String DEVICE = "device";
    private static final String GOLANG_TEMPLATE_DRIVER = "golang";
    /**
     * A template that renders as an empty file. It replaces empty content, because the swarm does not store empty
     * secrets or configs.
     */
    private static final String EMPTY_TEMPLATE = "{{/* empty file */}}";

    private final Annotations.Builder annotations = Annotations.newBuilder();
    private final Driver.Builder driver = Driver.newBuilder();
    private final NetworkSpec.Builder network = NetworkSpec.newBuilder();
    private final VolumeSpec.Builder volume = VolumeSpec.newBuilder();
    private boolean external;
    private String file = "";
    /**
     * The position of the {@code file} key. The path must be resolved against the Compose file that set the key, which
     * may be any of the merged files.
     */
    private ValuePath filePosition;

    private Optional<ValuePath> devicePosition = Optional.empty();
    private Optional<byte[]> content = Optional.empty();
    /** The name of the environment variable that holds the content. */
    private String variable = "";

    private ValuePath variablePosition;
    private String templating = "";
    private ValuePath where;

    Annotations.Builder annotations() {
        return annotations;
    }

    Driver.Builder driver() {
        return driver;
    }

    /** @param device the position of the {@code device} option, if it is set */
    void options(Map<String, String> options, Optional<ValuePath> device) {
        driver.putAllOptions(options);
        devicePosition = device;
    }

    /**
     * Builds the volume driver. The device of a bind volume may be a relative path, like the source of a bind mount.
     */
    Driver volumeDriver() {
        boolean local = driver.getName().isEmpty() || driver.getName().equals("local");
        String device = driver.getOptionsOrDefault(DEVICE, "");
        if (local && !device.isEmpty() && TopLevelResourceKeys.isBind(driver.getOptionsOrDefault("o", ""))) {
            devicePosition.flatMap(at -> at.resolve(device)).ifPresent(path -> driver.putOptions(DEVICE, path));
        }
        return driver.build();
    }

    /** The settings that apply only to networks. */
    NetworkSpec.Builder network() {
        return network;
    }

    /** The settings of a volume's {@code x-skep} key. */
    VolumeSpec.Builder volume() {
        return volume;
    }

    void external(boolean enabled) {
        external = enabled;
    }

    boolean external() {
        return external;
    }

    void file(String path, ValuePath at) {
        file = path;
        filePosition = at;
    }

    void content(String text) {
        content = Optional.of(text.getBytes(StandardCharsets.UTF_8));
    }

    void variable(String name, ValuePath at) {
        variable = name;
        variablePosition = at;
    }

    void templating(String name, ValuePath at) {
        if (!name.equals(GOLANG_TEMPLATE_DRIVER)) {
            at.error(ProblemCollector.quote(name) + " is not a valid template driver: use golang");
        }
        templating = name;
    }

    Driver templating() {
        return Driver.newBuilder().setName(templating).build();
    }

    boolean isTemplated() {
        return !templating.isEmpty();
    }

    boolean hasDriver() {
        return !driver.getName().isEmpty() || driver.getOptionsCount() > 0;
    }

    Optional<ResourceDraft> withPath(ValuePath path) {
        where = path;
        return Optional.of(this);
    }

    ValuePath where() {
        return where;
    }

    /** Adds the default name and the stack label. An external resource gets only a name. */
    Annotations buildAnnotations(String key, String projectName, int maxNameLength) {
        if (external) {
            if (hasDriver() || annotations.getLabelsCount() > 0) {
                where.warn("the driver, options and labels of an external resource have no effect");
            }
            String name = annotations.getName().isEmpty() ? key : annotations.getName();
            return Annotations.newBuilder().setName(name).build();
        }
        if (annotations.getName().isEmpty()) {
            annotations.setName(SwarmNames.shortened(projectName + "_" + key, maxNameLength));
        }
        return annotations
                .putAllLabels(Map.of(ProjectDeclarations.STACK_LABEL, projectName))
                .build();
    }

    /**
     * Returns the content of a secret or config, or empty after an error.
     *
     * @param contentProblems collects the reasons why the declared content cannot be used
     */
    Optional<byte[]> readContent(ProjectDeclarations project, int maxBytes, ProblemCollector contentProblems) {
        if (!file.isEmpty()) {
            content = project.referencedFiles().read(file, maxBytes, filePosition.reportingTo(contentProblems));
        } else if (!variable.isEmpty()) {
            content = Optional.ofNullable(variablePosition.origin().variable(variable))
                    .map(value -> value.getBytes(StandardCharsets.UTF_8));
            if (content.isEmpty()) {
                variablePosition
                        .reportingTo(contentProblems)
                        .error("the variable " + ProblemCollector.quote(variable) + " is not set");
            }
        } else if (content.isEmpty()) {
            where.error("there is no content: set 'file', or set 'external: true'");
        }
        if (content.isPresent() && content.get().length == 0 && project.dialect() == Dialect.COMPOSE) {
            templating = GOLANG_TEMPLATE_DRIVER;
            return Optional.of(EMPTY_TEMPLATE.getBytes(StandardCharsets.UTF_8));
        }
        if (content.isPresent() && (content.get().length == 0 || content.get().length > maxBytes)) {
            where.reportingTo(contentProblems)
                    .error("the content has " + content.get().length + " bytes: it must have 1 to " + maxBytes);
            return Optional.empty();
        }
        return content;
    }

    /** Call {@link #readContent} first. */
    Build.Secret toBuildSecret(String key) {
        String path = file.isEmpty() ? "" : filePosition.resolve(file).orElse("");
        return new Build.Secret(key, path, content.map(ByteString::copyFrom));
    }

    /** Returns FILE:LINE:COLUMN of an external resource's declaration, or an empty string for other resources. */
    String location() {
        return external
                ? where.origin().file() + ":" + where.position().line() + ":"
                        + where.position().column()
                : "";
    }
}
