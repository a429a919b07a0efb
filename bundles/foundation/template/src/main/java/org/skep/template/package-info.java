/** Go templates, for {@code --format} and for service specifications. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.template;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
