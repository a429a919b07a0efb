package org.skep.volume.nfs;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * The protocol versions of the volumes that were mounted when the driver started. A later mount uses the same version,
 * because an upgrade can change the default, and the version affects locks and the owners of files.
 *
 * @param root has a directory for each volume
 */
record ProtocolVersions(Path root) {

    /** @param mountTable the kernel's {@code mountinfo} file */
    void recordMounted(Path mountTable) {
        Pattern mount = Pattern.compile(" " + Pattern.quote(root.toString().replace(" ", "\\040"))
                + "/([^/ ]+)/data .* - nfs4? .*[ ,]vers=([0-9.]+)");
        try {
            Matcher found = mount.matcher(new String(Files.readAllBytes(mountTable), StandardCharsets.UTF_8));
            while (found.find()) {
                if (of(found.group(1)).isEmpty()) {
                    Files.writeString(file(found.group(1)), found.group(2));
                }
            }
        } catch (IOException e) {
            // The driver must also start on a full disk.
            LoggerFactory.getLogger(ProtocolVersions.class)
                    .warn("cannot record the NFS versions in {}: {}", root, e.toString());
        }
    }

    Optional<String> of(String volume) {
        try {
            return Files.exists(file(volume))
                    ? Optional.of(Files.readString(file(volume))).filter(version -> !version.isEmpty())
                    : Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void forget(String volume) {
        try {
            Files.deleteIfExists(file(volume));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The file is beside the volume's directory, which {@code MountedVolumes} deletes only if it is empty. */
    private Path file(String volume) {
        return root.resolve("." + volume + ".version");
    }
}
