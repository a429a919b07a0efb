/** Services that the launcher and Skep's own bundles provide to each other. Not part of the plug-in API. */
@Version("0.2.0")
@Export(attribute = "x-internal:=true")
package org.skep.daemon;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
