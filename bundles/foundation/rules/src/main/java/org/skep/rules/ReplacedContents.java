package org.skep.rules;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.skep.api.util.Sha256;
import org.skep.protocol.ContentVersion;

/**
 * The contents of a secret that commands have replaced.
 *
 * @param secretId the ID of the secret's first version, which salts the digests
 */
public record ReplacedContents(String secretId, ContentVersion newest) {

    private static final int MAX_CONTENTS = 1000;
    private static final int DIGEST_BYTES = 16;

    public boolean contains(ByteString data) {
        return newest.getReplacedList().contains(digest(data));
    }

    /** Returns the newest version with the record that a command has written it. */
    public ContentVersion record(ByteString before, ByteString after) {
        List<ByteString> digests = new ArrayList<>(newest.getReplacedList());
        digests.removeAll(List.of(digest(before), digest(after)));
        digests.add(digest(before));
        if (digests.size() > MAX_CONTENTS) {
            // The first content is the most likely one to remain in a file.
            digests.remove(1);
        }
        return newest.toBuilder().clearReplaced().addAllReplaced(digests).build();
    }

    private ByteString digest(ByteString data) {
        return ByteString.copyFrom(
                Sha256.of(ByteString.copyFromUtf8(secretId).concat(data).toByteArray()), 0, DIGEST_BYTES);
    }
}
