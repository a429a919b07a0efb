/** The entry point that reads a project. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.compose.reader;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
