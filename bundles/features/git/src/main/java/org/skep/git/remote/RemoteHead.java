package org.skep.git.remote;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.eclipse.jgit.errors.NoRemoteRepositoryException;
import org.eclipse.jgit.errors.TooLargeObjectInPackException;
import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.NullProgressMonitor;
import org.eclipse.jgit.lib.Ref;
import org.eclipse.jgit.revwalk.RevWalk;
import org.eclipse.jgit.transport.FetchConnection;
import org.eclipse.jgit.transport.TagOpt;
import org.eclipse.jgit.transport.Transport;
import org.eclipse.jgit.transport.URIish;
import org.skep.api.SkepException;

/** An open connection to a repository, with the commit that the location's branch or tag points to. */
final class RemoteHead implements Repositories.Head {

    private final Remote remote;
    private final Semaphore downloads;
    private final TransferLimit limit;
    private final MemoryRepository repository;
    private final Connector connector;
    private Transport transport;
    private FetchConnection connection;
    private Ref ref;

    private RemoteHead(Remote remote, Semaphore downloads, Duration idleTimeout) {
        this.remote = remote;
        this.downloads = downloads;
        limit = new TransferLimit(remote.maxBytes());
        repository = new MemoryRepository(remote.maxBytes());
        connector = remote.location().usesSsh()
                ? new SshConnector(remote, limit, idleTimeout)
                : new HttpsConnector(remote, limit, idleTimeout);
    }

    static Repositories.Head connect(Remote remote, Semaphore downloads, Duration idleTimeout)
            throws InterruptedException {
        RemoteHead head = new RemoteHead(remote, downloads, idleTimeout);
        try {
            head.findRef();
            return head;
        } catch (IOException | URISyntaxException | RuntimeException e) {
            try (head) {
                throw head.failure(e);
            }
        }
    }

    private void findRef() throws IOException, URISyntaxException {
        String name = remote.location().ref();
        List<String> candidates = name.isEmpty() || name.equals(Constants.HEAD)
                ? List.of(Constants.HEAD)
                : name.startsWith(Constants.R_REFS)
                        ? List.of(name)
                        : List.of(Constants.R_HEADS + name, Constants.R_TAGS + name);
        transport = Transport.open(repository, new URIish(remote.location().url()));
        transport.setDepth(1);
        transport.setTagOpt(TagOpt.NO_TAGS);
        connector.configure(transport);
        connection = transport.openFetch(List.of(), candidates.toArray(String[]::new));
        ref = candidates.stream()
                .map(connection::getRef)
                .filter(found -> found != null && found.getObjectId() != null)
                .findFirst()
                .orElseThrow(() -> SkepException.user(
                        "GIT_REF_NOT_FOUND",
                        name.isEmpty() ? "the repository has no default branch" : "there is no branch or tag " + name,
                        name.matches("[0-9a-fA-F]{7,64}")
                                ? "commit IDs are not supported: tag the commit, and name the tag after #"
                                : "push the branch, or name another branch after #"));
    }

    @Override
    public String commit() {
        return Objects.requireNonNullElse(ref.getPeeledObjectId(), ref.getObjectId())
                .name();
    }

    @Override
    public Repositories.Snapshot download() throws InterruptedException {
        downloads.acquire();
        try (RevWalk walk = new RevWalk(repository)) {
            connection.fetch(NullProgressMonitor.INSTANCE, List.of(ref), Set.of());
            return new TreeArchiver(walk.getObjectReader(), remote.maxBytes())
                    .archive(
                            walk.parseCommit(ref.getObjectId()),
                            remote.location().directory());
        } catch (IOException | RuntimeException e) {
            throw failure(e);
        } finally {
            downloads.release();
        }
    }

    private SkepException failure(Exception thrown) throws InterruptedException {
        List<Throwable> causes = Stream.<Throwable>iterate(thrown, Objects::nonNull, Throwable::getCause)
                .toList();
        // JGit and MINA wrap an interrupt, and may clear the thread's flag.
        if (Thread.interrupted() || causes.stream().anyMatch(RemoteHead::isInterrupt)) {
            throw new InterruptedException();
        }
        SkepException error = causes.stream()
                .filter(SkepException.class::isInstance)
                .map(SkepException.class::cast)
                .findFirst()
                .orElseGet(() -> describe(causes));
        // A server can repeat the token in its error message.
        String cause = remote.credentialText()
                .map(text -> text.substring(text.indexOf(':') + 1))
                .filter(token -> !token.isEmpty())
                .map(token -> error.getMessage().replace(token, "***"))
                .orElse(error.getMessage());
        return new SkepException(
                error.kind(),
                error.code(),
                RemoteText.printable("cannot read " + remote.location() + ": " + cause),
                error.hint(),
                null);
    }

    private static boolean isInterrupt(Throwable cause) {
        return cause instanceof InterruptedException || cause.getClass() == InterruptedIOException.class;
    }

    private SkepException describe(List<Throwable> causes) {
        if (limit.isSizeExceeded() || causes.stream().anyMatch(TooLargeObjectInPackException.class::isInstance)) {
            return TreeArchiver.tooLarge(remote.maxBytes());
        }
        Throwable root = causes.getLast();
        if (causes.stream().anyMatch(CertificateException.class::isInstance)) {
            return failed(
                    "the server's certificate is not trusted: " + root.getMessage(),
                    "for a private CA, store its certificate in a secret, and use --git-ca-secret");
        }
        if (root instanceof UnknownHostException || root instanceof UnresolvedAddressException) {
            return failed("the host name is unknown", "");
        }
        // MINA has no exception class for the timeout of a channel.
        if (root instanceof SocketTimeoutException
                || root instanceof TimeoutException
                || String.valueOf(root.getMessage()).startsWith("Timeout")) {
            return failed("the server does not respond", "");
        }
        if (causes.stream().anyMatch(NoRemoteRepositoryException.class::isInstance)) {
            return failed("the repository does not exist, or the credentials have no access", "check --git-secret");
        }
        String message = Objects.requireNonNullElse(root.getMessage(), root.toString())
                .replace(remote.location().url() + ": ", "");
        return message.matches("(?is).*(not authorized|not permitted|authentication).*")
                ? failed(
                        "the server has refused access",
                        remote.describeMalformedToken()
                                .map(form -> "the secret of --git-secret " + form
                                        + "; store only TOKEN or USER:TOKEN, in UTF-8")
                                .orElse(
                                        "name a secret with a valid token in --git-secret; some servers, such as Bitbucket, require USER:TOKEN"))
                : failed(message, "");
    }

    private static SkepException failed(String cause, String hint) {
        return SkepException.external("GIT_FAILED", cause, hint, null);
    }

    @Override
    public void close() {
        try (repository;
                connector) {
            if (connection != null) {
                connection.close();
            }
            if (transport != null) {
                transport.close();
            }
        }
    }
}
