package org.skep.daemon;

import java.net.URI;
import java.util.Optional;

/** The setting {@code maven-repository} of this host. The launcher registers the setting as a service. */
public record MavenRepository(Optional<URI> url) {}
