/** The command {@code overview}, and the tables and sections that plug-ins add. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.overview;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
