package org.skep.control.testing;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.skep.api.SkepException;
import org.skep.control.Contents;
import org.skep.protocol.control.Content;
import org.skep.protocol.control.ContentUpdate;
import org.skep.protocol.revision.Requester;

/** Returns preset versions and records calls. */
abstract class FakeVersions<T, S> implements Contents<T, S> {

    public final List<String> calls = new ArrayList<>();
    public final List<Content> versions = new ArrayList<>();
    public ContentUpdate result = ContentUpdate.getDefaultInstance();
    /** The number of changes that will fail with a version conflict. */
    public int conflicts;

    @Override
    public ContentUpdate update(String id, long after, ByteString data, Requester by) {
        return recordCall("update " + id + " after " + after + ": " + data.toStringUtf8());
    }

    @Override
    public ContentUpdate rollback(String id, long after, OptionalLong to, Requester by) {
        return recordCall("rollback " + id + " after " + after + " to " + to);
    }

    @Override
    public void relabel(String id, long version, Map<String, String> labels, ByteString data) {
        recordCall("relabel " + id + " " + labels);
    }

    private ContentUpdate recordCall(String what) {
        if (conflicts-- > 0) {
            throw SkepException.state("OUT_OF_SEQUENCE", "update out of sequence", "");
        }
        calls.add(what);
        return result;
    }

    @Override
    public List<Content> history(String reference) {
        return versions;
    }
}
