package org.skep.docker.api.listener;

import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.UserPrincipal;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.Optional;
import org.skep.api.file.IoReasons;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The user and group that own a Unix socket. All members of the group may connect. An empty user or group means the
 * daemon's user or group.
 *
 * @param required whether a group that the daemon cannot assign is an error
 */
record SocketOwner(Optional<UserPrincipal> user, Optional<GroupPrincipal> group, boolean required) {

    /** The daemon's own user and group. */
    static final SocketOwner DAEMON = new SocketOwner(Optional.empty(), Optional.empty(), false);

    private static final Logger LOG = LoggerFactory.getLogger(SocketOwner.class);

    /**
     * Returns an owner with the group of the given file. Returns {@link #DAEMON} if the daemon cannot write to that
     * file.
     */
    static SocketOwner groupOf(Path file) {
        try {
            return Files.isWritable(file)
                    ? new SocketOwner(
                            Optional.empty(),
                            Optional.of(Files.readAttributes(file, PosixFileAttributes.class)
                                    .group()),
                            false)
                    : DAEMON;
        } catch (IOException e) {
            return DAEMON;
        }
    }

    /**
     * @param text {@code GROUP} or {@code USER:GROUP}
     * @throws IOException if the user or group does not exist on this host
     */
    static SocketOwner parse(String text) throws IOException {
        UserPrincipalLookupService lookup = FileSystems.getDefault().getUserPrincipalLookupService();
        int colon = text.indexOf(':');
        // The exception does not have the name.
        String name = text.substring(0, Math.max(colon, 0));
        try {
            Optional<UserPrincipal> user =
                    name.isEmpty() ? Optional.empty() : Optional.of(lookup.lookupPrincipalByName(name));
            name = text.substring(colon + 1);
            return new SocketOwner(user, Optional.of(lookup.lookupPrincipalByGroupName(name)), true);
        } catch (UserPrincipalNotFoundException e) {
            throw new IOException("this host has no user or group '" + name + "'", e);
        }
    }

    void applyTo(Path file) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (group.isPresent()) {
            try {
                view.setGroup(group.get());
            } catch (IOException e) {
                if (required) {
                    throw e;
                }
                // The daemon is no member of the group, or its user namespace does not map the group.
                LOG.info(
                        "The Docker API's socket keeps the daemon's group, because it cannot get the group {}: {}",
                        group.get(),
                        IoReasons.of(e));
            }
        }
        if (user.isPresent()) {
            view.setOwner(user.get());
        }
    }
}
