/// Reference lists, by which checkpoints keep their packs, and the collector that deletes all other
/// packs (ADR 0187).
@NullMarked
package io.trivet.storage.gc;

import org.jspecify.annotations.NullMarked;
