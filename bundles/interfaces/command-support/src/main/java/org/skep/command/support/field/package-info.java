/** The fields of a service, with their flags and their text in listings. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.command.support.field;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
