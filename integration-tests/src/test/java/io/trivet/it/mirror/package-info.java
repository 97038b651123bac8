/// `kv mirror` between real nodes, clusters and Redis servers.
@NullMarked
package io.trivet.it.mirror;

import org.jspecify.annotations.NullMarked;
