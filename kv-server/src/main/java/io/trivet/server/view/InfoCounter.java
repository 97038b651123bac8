package io.trivet.server.view;

/// A cumulative counter of INFO that each member keeps for itself.
public enum InfoCounter {
  CONNECTIONS_ACCEPTED,
  CONNECTIONS_REFUSED,
  COMMANDS,
  RECEIVED_BYTES,
  SENT_BYTES,
  EVICTED_CLIENTS,
  CLOSED_FOR_INPUT,
  CLOSED_FOR_OUTPUT,
  MULTI_SLOT_REQUESTS,
  SOCKET_READS,
  SOCKET_WRITES,
  LOOP_TURNS,
  LOOP_NS,
  COMMANDS_NS,
  FULL_RESYNCS,
  PARTIAL_RESYNCS,
  EXPIRED_FIELDS,
  EXPIRED_KEYS,
  EVICTED_KEYS,
  EVICTED_SCRIPTS,
  HITS,
  MISSES,
  COLD_READS,
  COLD_PAGE_READS;

  /// Its value on one member.
  long of(ServerAccess member) {
    return switch (this) {
      case CONNECTIONS_ACCEPTED -> member.traffic().connectionsAccepted();
      case CONNECTIONS_REFUSED -> member.traffic().connectionsRefused();
      case COMMANDS -> member.traffic().commandsExecuted();
      case RECEIVED_BYTES -> member.traffic().receivedBytes();
      case SENT_BYTES -> member.traffic().sentBytes();
      case EVICTED_CLIENTS -> member.traffic().evictedClients();
      case CLOSED_FOR_INPUT -> member.traffic().closedForInput();
      case CLOSED_FOR_OUTPUT -> member.traffic().closedForOutput();
      case MULTI_SLOT_REQUESTS -> member.traffic().multiSlotRequests();
      case SOCKET_READS -> member.traffic().loops().reads();
      case SOCKET_WRITES -> member.traffic().loops().writes();
      case LOOP_TURNS -> member.traffic().loops().turns();
      case LOOP_NS -> member.traffic().loops().turnsNs();
      case COMMANDS_NS -> member.statistics().commands().durationNsSinceReset();
      case FULL_RESYNCS -> member.group().joins().images();
      case PARTIAL_RESYNCS -> member.group().joins().resumptions();
      case EXPIRED_FIELDS -> member.storage().expiredFields();
      case EXPIRED_KEYS -> member.storage().expiredKeys();
      case EVICTED_KEYS -> member.storage().evictedKeys();
      case EVICTED_SCRIPTS -> member.scripts().cache().evicted();
      case HITS -> member.storage().hits();
      case MISSES -> member.storage().misses();
      case COLD_READS -> member.storage().coldReads();
      case COLD_PAGE_READS -> member.storage().coldPageReads();
    };
  }
}
