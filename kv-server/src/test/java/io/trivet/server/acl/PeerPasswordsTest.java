package io.trivet.server.acl;

import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.raft.peer.PeerSecrets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which users close the peer port, and whose password opens it.
final class PeerPasswordsTest {
  private static final Grammar GRAMMAR =
      new Grammar(
          new CommandCatalog(
              Map.of("get", List.of(), "acl", List.of("acl|setuser"), "acl|setuser", List.of()),
              Map.of()),
          false);

  @ParameterizedTest
  @CsvSource({
    "default on nopass +@all, false",
    "default on nopass +@all; admin on >a +@all, false",
    "default on nopass +get, false",
    "default off; admin off >a +@all, false",
    "default on >a +@all, true",
    "default on nopass +get; admin on >a +@all, true",
    "default off; app on >a +get, true"
  })
  void peersAuthenticateIfAClientNeedsAPasswordForAllRights(String users, boolean isRequired)
      throws BadRuleException {
    assertThat(secrets(users).areRequired()).isEqualTo(isRequired);
  }

  @ParameterizedTest
  @CsvSource({
    "default on >a +@all; app on >b +get, default on >a +@all, true",
    "default on >a >b +@all, default on >b +@all, true",
    "default off; admin on >a +acl, default on >a +@all, true",
    "default off; x on >a +get; y on >b +get, default off; x on >a +get; y on >b +get, true",
    "default on >a +@all; app on >b +get, default on >b +@all, false",
    "default off; x on >a +get; y on >b +get, default on >b +@all, false",
    "default on >a +@all; former off >b +@all, default on >b +@all, false"
  })
  void aNewNodeNeedsThePasswordOfAnAdministratorOrAllPasswords(
      String running, String added, boolean isAccepted) throws BadRuleException {
    assertThat(!Collections.disjoint(secrets(running).values(), secrets(added).values()))
        .isEqualTo(isAccepted);
  }

  @ParameterizedTest
  @CsvSource({
    "a, true, false",
    "a, false, true",
    "stale, true, true",
    "'', true, true",
    "c, true, true"
  })
  void hashesAreRefusedOnlyWithAValidRequirepassAfterTheUpgrade(
      String requirepass, boolean isFinalized, boolean acceptsHashes) throws BadRuleException {
    Users users = users("default on >a +@all; admin on >b +@all; app on >c +get");
    JoinSecrets node = new JoinSecrets();
    node.update(users, requirepass);
    if (isFinalized) {
      node.peersDerive();
    }
    assertThat(!Collections.disjoint(node.current().values(), PeerPasswords.of(users).values()))
        .isEqualTo(acceptsHashes);
    assertThat(admits(node, "a")).isTrue();
  }

  @Test
  void aLoginAddsAnAdministratorsPasswordUntilThatIsRemoved() throws BadRuleException {
    JoinSecrets node = new JoinSecrets();
    node.peersDerive();
    node.update(users("default on >a >b +@all; app on >c +get"), "a");
    node.loggedIn(RuleText.bytes("b"));
    node.loggedIn(RuleText.bytes("c"));
    assertThat(admits(node, "b")).isTrue();
    assertThat(admits(node, "c")).isFalse();
    node.update(users("default on >a +@all"), "a");
    assertThat(admits(node, "b")).isFalse();
  }

  @Test
  void otherAdministratorsCannotCrowdOutANewDefaultPassword() throws BadRuleException {
    List<String> others = IntStream.range(0, 20).mapToObj(i -> "p" + i).toList();
    JoinSecrets node = new JoinSecrets();
    node.peersDerive();
    node.update(users("default on >a >b +@all; app on +@all >" + String.join(" >", others)), "a");
    others.forEach(each -> node.loggedIn(RuleText.bytes(each)));
    node.loggedIn(RuleText.bytes("b"));
    assertThat(admits(node, "b")).isTrue();
  }

  private static boolean admits(JoinSecrets node, String requirepass) throws BadRuleException {
    JoinSecrets added = new JoinSecrets();
    added.update(users("default on +@all >" + requirepass), requirepass);
    return !Collections.disjoint(node.current().values(), added.current().values());
  }

  private static PeerSecrets secrets(String lines) throws BadRuleException {
    return PeerPasswords.of(users(lines));
  }

  private static Users users(String lines) throws BadRuleException {
    List<User> users = new ArrayList<>();
    for (String line : lines.split("; ")) {
      users.add(Users.defined(List.of(line.split(" ")), GRAMMAR));
    }
    return Users.of(users);
  }
}
