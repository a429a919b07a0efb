/** The API for runtime drivers, which run tasks on a node. */
@Version("0.8.0")
@Export
package org.skep.api.runtime;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
