package org.skep.plugins.internal;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.osgi.framework.Constants;
import org.osgi.framework.Version;
import org.skep.api.SkepException;
import org.skep.api.util.RequestMemory;

/**
 * A jar file with a bundle manifest.
 *
 * @param file the file name to use in messages
 * @param name the bundle's symbolic name
 */
record BundleFile(String file, String name, Version version, String summary, byte[] jar) {

    /** @throws SkepException with the reason, if the file is not a bundle */
    static BundleFile of(String file, byte[] jar) {
        if (jar.length == 0) {
            throw notABundle(file, "it is empty");
        }
        if (jar.length < 4 || jar[0] != 'P' || jar[1] != 'K') {
            throw notABundle(file, "it is not a jar file");
        }
        Attributes manifest = manifest(file, jar).getMainAttributes();
        String name = manifest.getValue(Constants.BUNDLE_SYMBOLICNAME);
        if (name == null || name.replaceFirst(";.*", "").isBlank()) {
            throw notABundle(file, "its manifest has no " + Constants.BUNDLE_SYMBOLICNAME);
        }
        String version = manifest.getValue(Constants.BUNDLE_VERSION);
        try {
            return new BundleFile(
                    file, name.replaceFirst(";.*", "").strip(), Version.parseVersion(version), summary(manifest), jar);
        } catch (IllegalArgumentException e) {
            throw notABundle(file, "its " + Constants.BUNDLE_VERSION + " '" + version + "' is not a valid version");
        }
    }

    /** Returns the bundle's description, or else its display name. */
    private static String summary(Attributes manifest) {
        String description = manifest.getValue(Constants.BUNDLE_DESCRIPTION);
        String text = description == null ? manifest.getValue(Constants.BUNDLE_NAME) : description;
        return text == null ? "" : text.strip();
    }

    private static Manifest manifest(String file, byte[] jar) {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(jar))) {
            Manifest manifest = null;
            // Read to the end, to detect a truncated jar.
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.getName().equalsIgnoreCase(JarFile.MANIFEST_NAME)) {
                    manifest = new Manifest(
                            new ByteArrayInputStream(RequestMemory.current().read(zip, Integer.MAX_VALUE)));
                }
            }
            if (manifest == null) {
                throw notABundle(file, "it has no " + JarFile.MANIFEST_NAME);
            }
            return manifest;
        } catch (IOException e) {
            throw notABundle(file, "it is a damaged jar file");
        }
    }

    InputStream stream() {
        return new ByteArrayInputStream(jar);
    }

    @Override
    public String toString() {
        return name + " " + version;
    }

    private static SkepException notABundle(String file, String reason) {
        return SkepException.user("BUNDLE_INVALID", file + " is not a bundle: " + reason, "");
    }
}
