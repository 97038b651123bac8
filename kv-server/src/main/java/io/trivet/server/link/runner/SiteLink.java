package io.trivet.server.link.runner;

import io.trivet.server.link.LinkRecord;
import io.trivet.server.link.LinkReport;
import io.trivet.server.link.LinkRequest;
import io.trivet.server.link.LinkState;
import io.trivet.storage.key.KeyScope;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// One link on the shards of a Trivet site.
public final class SiteLink implements LinkEnd {
  private final LinkSite site;
  private final String link;
  private List<LinkReport> reports;

  /// Reads the link's records.
  public SiteLink(LinkSite site, String link) throws IOException {
    this.site = site;
    this.link = link;
    this.reports = site.reports();
  }

  public LinkSite site() {
    return site;
  }

  /// The reports that [#known] comes from.
  public List<LinkReport> reports() {
    return reports;
  }

  @Override
  public String name() {
    return site.name();
  }

  @Override
  public LinkSurvey refresh() throws IOException {
    reports = site.reports();
    return known();
  }

  @Override
  public LinkSurvey known() {
    return new LinkSurvey(reports.stream().map(each -> each.link(link)).toList());
  }

  /// The states of the site's other links that share keys with a scope, on any shard.
  public List<LinkState> overlapping(KeyScope scope) {
    return reports.stream()
        .flatMap(each -> each.links().stream())
        .map(LinkRecord::state)
        .filter(other -> !other.name().equals(link) && other.scope().overlaps(scope))
        .distinct()
        .toList();
  }

  @Override
  public void update(UnaryOperator<LinkState> change) throws IOException {
    long token = site.newId();
    sendToAll(shard ->
        new LinkRequest.Update(basis(shard), change.apply(shard.link(link).state()), token));
    receiveFromAll();
  }

  /// An [#update] that changes the state of only the first shard.
  void updateFirst(UnaryOperator<LinkState> change) throws IOException {
    int[] index = {0};
    update(state -> index[0]++ == 0 ? change.apply(state) : state);
  }

  LinkRequest.Basis basis(LinkReport shard) {
    return new LinkRequest.Basis(link, shard.link(link).token(), shard.keys());
  }

  void sendToAll(Function<LinkReport, LinkRequest> request) throws IOException {
    for (LinkReport shard : reports) {
      site.send(shard.shard(), request.apply(shard));
    }
  }

  /// Only for requests with a [#basis], whose replies cannot have another runner's token.
  void receiveFromAll() throws IOException {
    reports = site.receiveAll();
  }
}
