package io.trivet.storage.reservation;

import static io.trivet.storage.reservation.LockMode.EXCLUSIVE;
import static io.trivet.storage.reservation.LockMode.SHARED;
import static org.assertj.core.api.Assertions.assertThat;

import io.trivet.storage.key.KeyHash;
import io.trivet.storage.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Who is granted when, compared with a model that looks at every pair of requests.
final class ReservationsTest {
  private static final long HASH_SEED = 7;
  private static final List<DatabaseKey> KEYS =
      List.of(key(0, "a"), key(1, "a"), key(0, "b"), key(0, "c"), key(0, "d"));
  private static final DatabaseKey UNNAMED = key(0, "unnamed");

  private final Reservations table = new Reservations(HASH_SEED);
  private final List<Request> requests = new ArrayList<>();

  private static final class Request {
    Claims claims;
    boolean isAdmission;
    boolean isGranted;
    boolean allowsScans;
    boolean isFinishing;
    int grants;
    Reservation reservation;
  }

  @Test
  void aWriterIsNotOvertakenByLaterReaders() {
    List<String> granted = new ArrayList<>();
    Reservation first = table.tryReserve(Claims.of(KEYS.getFirst(), SHARED));
    Reservation writer = table.reserve(Claims.ofShard(EXCLUSIVE), _ -> granted.add("writer"));
    table.reserve(Claims.of(KEYS.getLast(), SHARED), _ -> granted.add("reader"));
    assertThat(granted).isEmpty();
    first.release();
    assertThat(granted).containsExactly("writer");
    writer.release();
    assertThat(granted).containsExactly("writer", "reader");
  }

  @Test
  void grantsWhatConflictsWithNoHolderAndNoEarlierWaiter() {
    SplittableRandom random = new SplittableRandom(1);
    int mostWaiting = 0;
    for (int i = 0; i < 5_000; i++) {
      Request some = requests.isEmpty() ? null : requests.get(random.nextInt(requests.size()));
      if (some != null && random.nextInt(12) < requests.size()) {
        release(some);
      } else if (some != null && !some.isAdmission && random.nextInt(4) == 0) {
        some.allowsScans = !some.allowsScans;
        some.reservation.allowScans(some.allowsScans);
        grantWaiting();
      } else if (some != null && some.isGranted && !some.isAdmission && random.nextInt(4) == 0) {
        some.isFinishing = true;
        some.reservation.markFinishing();
        grantWaiting();
      } else if (some != null && some.isGranted && !some.isAdmission && random.nextBoolean()) {
        extend(some, claims(random));
      } else {
        request(claims(random), random.nextInt(3) == 0, random.nextInt(4) != 0);
      }
      check(claims(random), some);
      mostWaiting = Math.max(mostWaiting, table.waitingCount());
    }
    assertThat(mostWaiting).isGreaterThan(5);

    List.copyOf(requests).forEach(this::release);
    assertThat(table.isEmpty()).isTrue();
    assertThat(KEYS).noneMatch(key -> table.mayCover(hash(key)));
  }

  private void request(Claims claims, boolean isAdmission, boolean mayWait) {
    Request request = new Request();
    request.claims = claims;
    request.isAdmission = isAdmission;
    request.isGranted =
        requests.stream().filter(this::keepsItsPlace).noneMatch(other -> conflict(request, other));
    if (mayWait) {
      request.reservation =
          isAdmission
              ? table.admit(claims, _ -> request.grants++)
              : table.reserve(claims, _ -> request.grants++);
    } else {
      request.reservation = isAdmission ? table.tryAdmit(claims) : table.tryReserve(claims);
      assertThat(request.reservation != null).isEqualTo(request.isGranted);
      request.grants = 1;
    }
    if (request.reservation != null) {
      requests.add(request);
    }
  }

  private void extend(Request holder, Claims more) {
    boolean isFree =
        requests.stream()
            .noneMatch(other ->
                other != holder && other.isGranted && conflict(more, claimsAgainst(other, holder)));
    assertThat(holder.reservation.tryExtend(more)).isEqualTo(isFree);
    if (isFree) {
      holder.claims.addAll(more);
    }
  }

  private void release(Request request) {
    request.reservation.release();
    request.reservation.release();
    requests.remove(request);
    grantWaiting();
  }

  private void grantWaiting() {
    for (int i = 0; i < requests.size(); i++) {
      Request waiter = requests.get(i);
      Stream<Request> ahead =
          Stream.concat(
              requests.subList(0, i).stream().filter(this::keepsItsPlace),
              requests.stream().filter(each -> each.isGranted));
      waiter.isGranted = waiter.isGranted || ahead.noneMatch(other -> conflict(waiter, other));
    }
  }

  private boolean keepsItsPlace(Request request) {
    return request.isGranted
        || !request.isAdmission
        || request.claims.shard() == null
        || requests.subList(0, requests.indexOf(request)).stream()
            .noneMatch(earlier ->
                earlier.isFinishing
                    || (earlier.isGranted
                        && earlier.allowsScans
                        && request.claims.shard() == EXCLUSIVE));
  }

  private void check(Claims wanted, Request asker) {
    boolean isExcluded = false;
    boolean isScanExcluded = false;
    for (Request request : requests) {
      assertThat(request.grants).isEqualTo(request.isGranted ? 1 : 0);
      assertThat(request.reservation.holds(request.claims)).isEqualTo(request.isGranted);
      if (request.isGranted && !request.isAdmission) {
        isExcluded |= request != asker && conflict(wanted, request.claims);
        isScanExcluded |=
            request != asker
                && !request.allowsScans
                && conflict(Claims.ofShard(SHARED), request.claims);
        assertThat(table.isEmpty()).isFalse();
        assertThat(KEYS)
            .allMatch(key -> !request.claims.covers(key, SHARED) || table.mayCover(hash(key)));
      }
    }
    assertThat(table.excludes(wanted, asker == null ? null : asker.reservation))
        .isEqualTo(isExcluded);
    assertThat(table.excludesScan(asker == null ? null : asker.reservation))
        .isEqualTo(isScanExcluded);
  }

  private static boolean conflict(Request one, Request other) {
    return !(one.isAdmission && other.isAdmission)
        && conflict(claimsAgainst(one, other), claimsAgainst(other, one));
  }

  private static Claims claimsAgainst(Request request, Request other) {
    if (!request.isAdmission || request.claims.shard() != SHARED || !other.allowsScans) {
      return request.claims;
    }
    Claims named = new Claims();
    request.claims.keys().forEach(named::add);
    return named;
  }

  private static boolean conflict(Claims one, Claims other) {
    return Stream.concat(KEYS.stream(), Stream.of(UNNAMED))
        .anyMatch(key ->
            (one.covers(key, EXCLUSIVE) && other.covers(key, SHARED))
                || (one.covers(key, SHARED) && other.covers(key, EXCLUSIVE)));
  }

  private static Claims claims(SplittableRandom random) {
    Claims claims = random.nextInt(10) == 0 ? Claims.ofShard(mode(random)) : new Claims();
    for (int i = random.nextInt(2); i >= 0; i--) {
      claims.add(KEYS.get(random.nextInt(KEYS.size())), mode(random));
    }
    return claims;
  }

  private static LockMode mode(SplittableRandom random) {
    return random.nextInt(3) == 0 ? EXCLUSIVE : SHARED;
  }

  private static DatabaseKey key(int database, String name) {
    return new DatabaseKey(database, Bytes.utf8(name));
  }

  private static long hash(DatabaseKey key) {
    return KeyHash.of(key.key().array(), HASH_SEED);
  }
}
