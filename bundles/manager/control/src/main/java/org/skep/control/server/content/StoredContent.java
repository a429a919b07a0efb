package org.skep.control.server.content;

import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.Map;
import org.skep.protocol.Annotations;
import org.skep.protocol.ContentVersion;
import org.skep.protocol.Driver;
import org.skep.protocol.Meta;

/**
 * One version of a secret or config.
 *
 * @param annotations set only in the first version
 * @param data empty in a pruned first version, which is kept to hold the name
 * @param internal whether the swarm uses the object internally and hides the object from users
 */
public record StoredContent(
        String id,
        Meta meta,
        Annotations annotations,
        ByteString data,
        Driver templating,
        ContentVersion version,
        boolean internal) {

    static final Comparator<StoredContent> NEWEST_FIRST =
            Comparator.comparingLong(StoredContent::number).reversed();

    private static final char VERSION_SEPARATOR = '.';

    /** Returns the ID of the first version, given the ID of any version. */
    public static String firstVersionId(String id) {
        int end = id.indexOf(VERSION_SEPARATOR);
        return end < 0 ? id : id.substring(0, end);
    }

    /** Returns the prefix of the IDs of all later versions. */
    String versionIdPrefix() {
        return id + VERSION_SEPARATOR;
    }

    public String name() {
        return annotations.getName();
    }

    /** Returns the version number. The first version stores 0 and has the number 1. */
    public long number() {
        return Math.max(1, version.getNumber());
    }

    /** Creates the next version. This object must be the newest version of {@code first}. */
    public StoredContent nextVersion(StoredContent first, StoredContent content, long rollbackTo) {
        long number = number() + 1;
        return new StoredContent(
                first.versionIdPrefix() + number,
                Meta.getDefaultInstance(),
                Annotations.getDefaultInstance(),
                content.data,
                content.templating,
                ContentVersion.newBuilder()
                        .setNumber(number)
                        .setFirst(first.id)
                        .setName(first.name())
                        .setRollbackTo(rollbackTo)
                        .setRestrictedAuthor(content.hasRestrictedAuthor())
                        .addAllReplaced(version.getReplacedList())
                        .build(),
                false);
    }

    public StoredContent withData(ByteString other) {
        return new StoredContent(id, meta, annotations, other, templating, version, internal);
    }

    public boolean hasRestrictedAuthor() {
        return version.getRestrictedAuthor();
    }

    public StoredContent withRestrictedAuthor(boolean restricted) {
        ContentVersion marked =
                version.toBuilder().setRestrictedAuthor(restricted).build();
        return new StoredContent(id, meta, annotations, data, templating, marked, internal);
    }

    public StoredContent withVersion(ContentVersion other) {
        return new StoredContent(id, meta, annotations, data, templating, other, internal);
    }

    public StoredContent withLabels(Map<String, String> labels) {
        Annotations other =
                annotations.toBuilder().clearLabels().putAllLabels(labels).build();
        return new StoredContent(id, meta, other, data, templating, version, internal);
    }

    /** Returns this first version with the data, version number and update time of the newest version. */
    public StoredContent mergedWith(StoredContent newest) {
        return new StoredContent(
                id,
                meta.toBuilder().setUpdatedAt(newest.meta.getUpdatedAt()).build(),
                annotations,
                newest.data,
                newest.templating,
                ContentVersion.newBuilder()
                        .setNumber(newest.number())
                        .setRollbackTo(newest.version.getRollbackTo())
                        .build(),
                internal);
    }

    public boolean hasContentOf(StoredContent other) {
        return data.equals(other.data) && templating.equals(other.templating);
    }
}
