package org.skep.shell.commands.content;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.skep.api.SkepException;
import org.skep.api.command.IfExistsOption;
import org.skep.api.command.Outcome;
import org.skep.api.command.Session;
import org.skep.command.support.ConflictRetry;
import org.skep.control.Contents;
import org.skep.control.Control;
import org.skep.protocol.Annotations;
import org.skep.protocol.Config;
import org.skep.protocol.ConfigSpec;
import org.skep.protocol.Driver;
import org.skep.protocol.Secret;
import org.skep.protocol.SecretSpec;
import org.skep.shell.commands.ObjectLookup;

/**
 * Secrets or configs, for the commands that both have.
 *
 * @param readLimit one byte more than the size limit, so that the manager reports that limit instead of a read error
 */
public record ContentType<T, S>(
        String noun, int readLimit, Contents<T, S> contents, Function<T, ContentSummary> summary, SpecFactory<S> spec) {

    /** Creates the specification of a new object. */
    @FunctionalInterface
    public interface SpecFactory<S> {
        S of(Annotations annotations, ByteString data, Optional<Driver> templating);
    }

    public static ContentType<Secret, SecretSpec> secrets(Control control) {
        return new ContentType<>(
                "secret", 512_000, control.secrets(), ContentSummary::of, (annotations, data, templating) -> {
                    SecretSpec.Builder spec =
                            SecretSpec.newBuilder().setAnnotations(annotations).setData(data);
                    templating.ifPresent(spec::setTemplating);
                    return spec.build();
                });
    }

    public static ContentType<Config, ConfigSpec> configs(Control control) {
        return new ContentType<>(
                "config", 1_024_000, control.configs(), ContentSummary::of, (annotations, data, templating) -> {
                    ConfigSpec.Builder spec =
                            ConfigSpec.newBuilder().setAnnotations(annotations).setData(data);
                    templating.ifPresent(spec::setTemplating);
                    return spec.build();
                });
    }

    /** Reads the value for {@code create} and {@code update}. */
    ByteString read(Session session, String file) {
        return ByteString.copyFrom(
                noun.equals("secret") ? session.readHidden(file, readLimit) : session.read(file, readLimit));
    }

    ContentSummary get(String reference) {
        return summary.apply(contents.get(reference));
    }

    ObjectLookup<ContentSummary> lookup() {
        return new ObjectLookup<>(this::get, ContentSummary::name);
    }

    ContentSummary create(Annotations annotations, ByteString data, Optional<Driver> templating) {
        return summary.apply(contents.create(spec.of(annotations, data, templating)));
    }

    /**
     * Has the leader compare the data, which never leaves the leader. Setting the current labels writes nothing, but
     * requires the permission to update the object.
     */
    boolean hasData(String id, ByteString data) {
        try {
            return ConflictRetry.run(() -> {
                ContentSummary current = get(id);
                contents.relabel(id, current.meta().getVersion().getIndex(), current.labels(), data);
                // The leader skips the comparison for empty data, which no object has.
                return !data.isEmpty();
            });
        } catch (SkepException e) {
            if (e.code().equals("CONTENT_DIFFERS")) {
                return false;
            }
            throw e;
        }
    }

    public Outcome remove(List<String> references, IfExistsOption ifExists, Session session) {
        return Outcome.each(
                ifExists.select(references, reference -> lookup().exists(reference, session)), reference -> {
                    contents.remove(reference);
                    return Outcome.text(reference);
                });
    }
}
