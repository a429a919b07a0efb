/** The error types that all parts of the plug-in API share. */
@Version("0.2.0")
@Export
package org.skep.api;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
