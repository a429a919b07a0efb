/** Small helpers that Skep and its plug-ins share. */
@Version("0.8.0")
@Export
package org.skep.api.util;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
