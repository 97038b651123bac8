/// The Helm chart on a real Kubernetes control plane, with a simulated kubelet.
///
/// Knows only the chart and the packaged tree. Threads: the test's, the kubelet's and a writer.
@NullMarked
package io.trivet.it.kubernetes;

import org.jspecify.annotations.NullMarked;
