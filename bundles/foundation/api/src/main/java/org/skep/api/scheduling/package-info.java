/** The API for placement strategies, which determine the order in which the scheduler tries nodes. */
@Version("0.1.0")
@Export
package org.skep.api.scheduling;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
