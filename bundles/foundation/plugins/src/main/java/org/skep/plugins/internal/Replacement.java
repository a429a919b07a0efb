package org.skep.plugins.internal;

import java.util.Optional;
import org.osgi.framework.Bundle;

/**
 * A jar to install.
 *
 * @param existing the bundle that the jar updates; empty for a new bundle
 */
record Replacement(BundleFile file, String location, Optional<Bundle> existing, PreviousVersion previous) {}
