package org.skep.images.internal;

import org.skep.api.ErrorCodes;
import org.skep.api.SkepException;
import org.skep.api.runtime.SwarmImageName;

/** The errors of the image store. Codes that the OCI distribution specification defines have the same name here. */
final class RegistryErrors {

    static final String BLOB_UNKNOWN = "BLOB_UNKNOWN";
    static final String BLOB_UPLOAD_UNKNOWN = "BLOB_UPLOAD_UNKNOWN";
    static final String BLOB_UPLOAD_INVALID = "BLOB_UPLOAD_INVALID";
    static final String DIGEST_INVALID = "DIGEST_INVALID";
    static final String MANIFEST_BLOB_UNKNOWN = "MANIFEST_BLOB_UNKNOWN";
    static final String MANIFEST_INVALID = "MANIFEST_INVALID";
    static final String MANIFEST_UNKNOWN = "MANIFEST_UNKNOWN";
    static final String NAME_INVALID = "NAME_INVALID";
    static final String NAME_UNKNOWN = "NAME_UNKNOWN";
    static final String UNSUPPORTED = "UNSUPPORTED";

    /** The quota is used up, or the disk has only its reserve left. */
    static final String STORE_FULL = "IMAGE_STORE_FULL";

    private static final int MAX_QUOTED_LENGTH = 140;

    private RegistryErrors() {}

    static SkepException blobUnknown(String digest) {
        return SkepException.state(
                BLOB_UNKNOWN, "no manager has the blob " + digest, "push, load or build the image again");
    }

    static SkepException manifestBlobUnknown(String digest) {
        return SkepException.user(
                MANIFEST_BLOB_UNKNOWN, "the manifest refers to " + digest + ", which is not stored", "push it first");
    }

    static SkepException manifestInvalid(String reason) {
        return SkepException.user(MANIFEST_INVALID, "invalid manifest: " + reason, "");
    }

    static SkepException digestMismatch(String expected, String actual) {
        return SkepException.user(DIGEST_INVALID, "the content has the digest " + actual + ", not " + expected, "");
    }

    static SkepException notAManager() {
        return SkepException.state(
                ErrorCodes.NOT_A_MANAGER, "this node is not a running manager", "manage images on a manager");
    }

    static SkepException noPluginHost() {
        return SkepException.state(
                ErrorCodes.BUNDLE_STOPPED,
                "cannot access the stored images: the bundle org.skep.plugin.host is not running on this manager",
                "run \"bundle start org.skep.plugin.host\"");
    }

    /** Returns the digest. Digests become file names, so every digest from a client or a node must pass this check. */
    static String checkDigest(String digest) {
        if (!SwarmImageName.isDigest(digest)) {
            throw SkepException.user(
                    DIGEST_INVALID, "invalid digest " + quote(digest), "use sha256: and 64 hexadecimal digits");
        }
        return digest;
    }

    /** Makes a client's text safe for an error message. */
    static String quote(String text) {
        return "\""
                + text.substring(0, Math.min(MAX_QUOTED_LENGTH, text.length())).replaceAll("\\p{Cc}", "?") + "\"";
    }
}
