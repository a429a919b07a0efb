/** Metrics, history and dashboard content of plug-ins. */
@Version("0.4.0")
@Export
package org.skep.api.monitor;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
