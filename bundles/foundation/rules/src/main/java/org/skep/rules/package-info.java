/** The rules for services, revisions and networks that several bundles of a manager share. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.rules;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
