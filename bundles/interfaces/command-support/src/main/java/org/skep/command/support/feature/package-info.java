/** The services that feature bundles provide to core commands, which look them up with {@code Features}. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.feature;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
