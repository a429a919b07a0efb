/** Checks that plug-ins add to the {@code doctor} command. */
@Version("0.1.0")
@Export
package org.skep.api.check;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
