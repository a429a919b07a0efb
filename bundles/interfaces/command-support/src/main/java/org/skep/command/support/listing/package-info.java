/** Tables, columns and filters of the commands that list objects. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.listing;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
