package io.trivet.server.view;

import io.trivet.raft.NodeAddress;
import io.trivet.raft.map.ClusterMap;
import io.trivet.raft.map.ConvertedFrom;
import io.trivet.server.acl.Account;
import io.trivet.server.acl.User;
import io.trivet.server.config.ClusterOptions;
import io.trivet.server.pubsub.Publication;
import io.trivet.server.pubsub.Subscriptions;
import io.trivet.server.tracking.Recipient;
import io.trivet.server.tracking.Tracker;
import io.trivet.storage.value.Bytes;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// What commands may see and change of the session that calls them.
public interface SessionAccess extends Recipient {
  /// The server that the session belongs to.
  ServerAccess server();

  /// The number of the client, which CLIENT ID tells.
  @Override
  long id();

  /// Makes sure that the client may keep so many bytes of the heap more between its requests.
  ///
  /// @throws io.trivet.server.reply.CommandError if that would exceed its limit
  void requireRoom(long bytes);

  /// Where the client connects from, without the port.
  String host();

  /// Whether the client runs on this machine.
  boolean isLocal();

  /// What carries the client's bytes.
  ConnectionType connectionType();

  /// Where this client reaches a port that the cluster's map names: over TLS if it came so.
  default NodeAddress reachable(NodeAddress ofMap) {
    return connectionType() == ConnectionType.TLS
        ? ofMap.above(ClusterOptions.tlsDistance(server().config()))
        : ofMap;
  }

  /// Whether the client came by the node's own port in a cluster, which is for everybody.
  boolean isOnOwnPort();

  /// Whether the client came by the port of a shard's member in a cluster, and so takes that member
  /// for a node.
  boolean isOnShardPort();

  /// Whether the client is another node of the cluster.
  boolean isOtherNode();

  /// Whether the commands that describe or configure the data set cover the whole cluster for this
  /// client: on the node port, from peer version 3 on (ADR 0090).
  default boolean spansCluster() {
    ClusterAccess cluster = server().cluster();
    return isOnOwnPort() && cluster != null && cluster.facts().hasClusterWideCommands();
  }

  /// Whether the client is another node that addresses this node as a whole, and not a shard. It
  /// passes on what has been admitted and recorded there.
  default boolean isNodeRelay() {
    ClusterAccess cluster = server().cluster();
    return isOtherNode() && cluster != null && cluster.shard() == ClusterAccess.NO_SHARD;
  }

  /// Whether commands for all nodes concern all members of this node, and not just one.
  default boolean spansNode() {
    return spansCluster() || isNodeRelay();
  }

  /// Runs an action, which must not wait, for each member that a command for all nodes concerns.
  default void forEachMember(Consumer<ServerAccess> action) {
    members().forEach(action);
  }

  /// The members that INFO and the commands for all nodes concern.
  default NodeMembers members() {
    return spansNode() ? server().clients().members() : NodeMembers.only(server());
  }

  /// The clients of those members.
  default ClientCounts clientCounts() {
    ClientDirectory own = server().clients();
    return spansNode()
        ? own.countsOfNode()
        : new ClientCounts(
            own.count(), own.nodeCount(), own.blockedCount(), own.bufferBytes(), own.load());
  }

  /// Whether the client came to a node of a cluster that waits for its map or for its members. It
  /// reaches no shard, and is closed when the node's own port opens.
  boolean isEarly();

  /// Whether [#isEarly] holds because a conversion is unfinished. The client may know only a single
  /// server, and its library then waits out LOADING but not CLUSTERDOWN.
  default boolean awaitsConversion() {
    ClusterAccess cluster = server().cluster();
    ClusterMap map = cluster == null ? null : cluster.facts().map();
    return isEarly() && map != null && ConvertedFrom.isUnfinished(map);
  }

  /// What the server is to this client: the node's own port takes every command, whatever its
  /// member is just now.
  default GroupFacts.Role role() {
    return isOnOwnPort() ? GroupFacts.Role.PRIMARY : server().group().role();
  }

  /// Whether `cluster-discovery no` applies to this client (ADR 0154).
  default boolean hidesTopology() {
    return !server().config().get(ClusterOptions.CLUSTER_DISCOVERY)
        && (!isOnShardPort() || isEarly())
        && !traits().wantsTopology();
  }

  /// The server's mode, as INFO and HELLO show it to this client.
  default String redisMode() {
    if (server().cluster() == null) {
      return server().group().role().redisMode();
    }
    return hidesTopology() ? "standalone" : "cluster";
  }

  /// 2 or 3.
  int protocol();

  /// Replies in this version of the protocol from now on.
  void useProtocol(int version);

  /// The database selected.
  int databaseIndex();

  /// Works in another database from now on.
  void select(int database);

  /// Whether the client has proved who it is, or need not.
  boolean isAuthenticated();

  /// The client has proved to be this user.
  void logIn(Account account);

  /// Who the client is, with what it may do now. Threads: any.
  User user();

  /// Whether the client, not authenticated, may look for the primary of this node's group all the
  /// same, as clients of Sentinel do.
  boolean isSentinelClient();

  /// Lets the client look for the primary if this is the password for that, or none is needed.
  ///
  /// @return whether a password is needed, and this is it
  boolean admitSentinelClient(Bytes password);

  /// Whether the client reads from a standby although its answers may be old: READONLY.
  boolean isReadOnly();

  void readOnly(boolean isTrue);

  /// Whether MULTI has been given: commands are being queued, or those queued executed.
  boolean inTransaction();

  /// Queues commands from now on.
  void beginTransaction();

  /// Forgets queued commands and watched keys.
  void dropTransaction();

  /// Forgets watched keys.
  void unwatch();

  /// What the client told of itself and asked for.
  ClientTraits traits();

  /// The client as others see it.
  ClientFacts facts();

  /// What the client listens to.
  Subscriptions subscriptions();

  /// How the client tracks keys; null if it does not.
  @Nullable Tracker tracker();

  /// Tracks keys so from now on, or with null no more.
  void tracker(@Nullable Tracker started);

  /// Sends a message on its way, behind the reply of the command that publishes it and not before
  /// all is committed that the client may know of.
  void publish(Publication publication);

  /// Shows the client all commands from now on: MONITOR.
  ///
  /// @return false if it has been so already
  boolean monitor();

  /// Whether the client is shown all commands.
  boolean isMonitor();

  /// The checkpoints that this client means: on a node's own port those of all its members.
  default Checkpoints checkpoints() {
    return isOnOwnPort() ? server().saves().ofNode() : server().saves();
  }

  /// Runs something on the client's loop when all that it has written here is committed, which may
  /// be at once; never if it is gone by then.
  void whenCommitted(Runnable action);

  /// A way for bytes that are no reply.
  Download download();

  /// The highest sequence that an answer to this client depended on; if it is another node, which
  /// asks for its own clients, that any answer did.
  long observedSequence();

  /// Makes the session as it was when the client connected, but for its number and its library.
  void reset();

  /// Closes the connection when the reply has been sent.
  void closeAfterReply();
}
