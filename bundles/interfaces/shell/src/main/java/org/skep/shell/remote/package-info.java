/** The daemon's access to the files and the variables of a client on another machine. */
@Version("0.1.0")
@Export(attribute = "x-internal:=true")
package org.skep.shell.remote;

import org.osgi.annotation.bundle.Export;
import org.osgi.annotation.versioning.Version;
