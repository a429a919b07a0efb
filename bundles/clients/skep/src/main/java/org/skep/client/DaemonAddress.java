package org.skep.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import org.apache.sshd.common.config.keys.AuthorizedKeyEntry;
import org.apache.sshd.common.config.keys.PublicKeyEntryResolver;
import org.skep.access.keys.JdkEd25519;
import org.skep.access.keys.KeyFiles;

/** The SSH address and keys for connecting to the daemon that owns a state directory. */
record DaemonAddress(InetSocketAddress address, KeyPair clientKey, PublicKey hostKey) {

    static DaemonAddress read(Path stateDir) {
        Path sshDirectory = stateDir.resolve("ssh");
        try {
            if (Files.exists(stateDir) && !Files.isReadable(stateDir)) {
                throw new AccessDeniedException(stateDir.toString());
            }
            if (Files.notExists(sshDirectory.resolve("address"))) {
                throw new DaemonNotRunningException(stateDir, null);
            }
            InetSocketAddress address =
                    address(Files.readString(sshDirectory.resolve("address")).strip());
            JdkEd25519.install();
            PublicKey hostKey = AuthorizedKeyEntry.parseAuthorizedKeyEntry(
                            Files.readString(sshDirectory.resolve("host_key.pub"))
                                    .strip())
                    .resolvePublicKey(null, PublicKeyEntryResolver.FAILING);
            return new DaemonAddress(address, KeyFiles.load(sshDirectory.resolve("client_key")), hostKey);
        } catch (AccessDeniedException e) {
            throw ClientException.failed(
                    "no permission to read " + e.getFile()
                            + ": run skep as the user that runs skepd, or use ssh with your own key",
                    e);
        } catch (IOException | GeneralSecurityException e) {
            throw ClientException.failed("cannot read the keys in " + sshDirectory + ": " + e.getMessage(), e);
        }
    }

    private static InetSocketAddress address(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon).replaceAll("^\\[|]$", "");
        InetSocketAddress address = new InetSocketAddress(host, Integer.parseInt(text.substring(colon + 1)));
        return address.getAddress() != null && address.getAddress().isAnyLocalAddress()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort())
                : address;
    }
}
