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

/**
 * The user and group that own a Unix socket. All members of the group may connect. An empty user or group means the
 * daemon's user or group.
 */
record SocketOwner(Optional<UserPrincipal> user, Optional<GroupPrincipal> group) {

    /** The daemon's own user and group. */
    static final SocketOwner DAEMON = new SocketOwner(Optional.empty(), Optional.empty());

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
                                    .group()))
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
        try {
            return new SocketOwner(
                    colon <= 0 ? Optional.empty() : Optional.of(lookup.lookupPrincipalByName(text.substring(0, colon))),
                    Optional.of(lookup.lookupPrincipalByGroupName(text.substring(colon + 1))));
        } catch (UserPrincipalNotFoundException e) {
            throw new IOException("this host has no user or group '" + e.getName() + "'", e);
        }
    }

    void applyTo(Path file) throws IOException {
        PosixFileAttributeView view =
                Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        if (group.isPresent()) {
            view.setGroup(group.get());
        }
        if (user.isPresent()) {
            view.setOwner(user.get());
        }
    }
}
