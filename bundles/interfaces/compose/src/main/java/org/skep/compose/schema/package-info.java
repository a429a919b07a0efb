/** The building blocks of the Compose file schema: key tables, value parsers and merge rules. */
package org.skep.compose.schema;
