// SPDX-License-Identifier: Apache-2.0
package io.cairn.cli.follow;

import io.cairn.client.remote.Endpoint;
import io.cairn.operations.ToolException;
import io.cairn.spi.store.Member;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The options and commands that create a target with the source's members. The source's own options
 * cannot say who those are: after {@code member add}, each machine has another {@code
 * --initial-cluster}.
 */
record Plan(List<Successor> members) {
  /** Names become file names, shell words and values in files of variables. */
  private static final Pattern PLAIN_NAME = Pattern.compile("\\w[\\w.@-]*");

  private static final Pattern LOOPBACK = Pattern.compile("localhost|127\\.[\\d.]+|\\[::1]");

  record Successor(String name, Endpoint client, Endpoint peer) {}

  /** Looks up the address of a host name. */
  interface Resolver {
    InetAddress resolve(String host) throws UnknownHostException;
  }

  /**
   * Gives each voter the URL in {@code to} that has its host, or else the one at the position of
   * its URL in {@code from}. Each further URL gets a new member.
   *
   * @throws IllegalArgumentException if a member has a URL that is not one of HTTP
   */
  static Plan of(Census source, List<String> from, List<Endpoint> to) throws ToolException {
    List<Member> voters =
        source.voters().stream().sorted(Comparator.comparing(Member::name)).toList();
    List<String> names = voters.stream().map(Member::name).toList();
    if (!names.stream().allMatch(PLAIN_NAME.asMatchPredicate())
        || Set.copyOf(names).size() < names.size()) {
      throw new ToolException(
          "the members of the source need distinct names of letters, digits and '_.@-', but have %s; a member that has never started has none"
              .formatted(names));
    }
    List<Endpoint> used = new ArrayList<>(to);
    source.members().forEach(member -> used.addAll(endpoints(member)));
    List<Endpoint> unassigned = new ArrayList<>(to);
    List<Successor> successors = new ArrayList<>();
    for (Member voter : voters) {
      List<Endpoint> near =
          to.stream()
              .filter(
                  url -> endpoints(voter).stream().anyMatch(own -> own.host().equals(url.host())))
              .toList();
      int position =
          near.size() == 1
              ? to.indexOf(near.getFirst())
              : source.serving().stream()
                  .filter(seen -> seen.memberId() == voter.id())
                  .map(seen -> from.indexOf(seen.url()))
                  .findFirst()
                  .orElse(-1);
      if (to.size() < voters.size()
          || position < 0
          || position >= to.size()
          || !unassigned.remove(to.get(position))) {
        throw new ToolException(
            "the source has the voting members %s; give one URL for each in --from and in --to, in the same order; further URLs in --to add members"
                .formatted(names));
      }
      Endpoint client = to.get(position);
      Endpoint former = Endpoint.parse(voter.peerUrls().getFirst(), false);
      // The only member of a source often has etcd's default, which other machines cannot reach.
      boolean isLocal = to.size() > voters.size() && LOOPBACK.matcher(former.host()).matches();
      String host = near.contains(client) && !isLocal ? former.host() : client.host();
      successors.add(
          new Successor(voter.name(), client, reservePeer(client, host, former.isSecure(), used)));
    }
    Set<String> taken = new TreeSet<>(names);
    for (Endpoint client : unassigned) {
      int number = to.indexOf(client) + 1;
      while (!taken.add("m" + number)) {
        number++;
      }
      boolean isSecure = successors.getFirst().peer().isSecure();
      successors.add(
          new Successor("m" + number, client, reservePeer(client, client.host(), isSecure, used)));
    }
    return new Plan(successors);
  }

  /** Picks the first port after that of {@code client} that is not in {@code used}, and adds it. */
  private static Endpoint reservePeer(
      Endpoint client, String host, boolean isSecure, List<Endpoint> used) {
    int port =
        IntStream.iterate(client.port() + 1, next -> next + 1)
            .filter(next ->
                used.stream().noneMatch(url -> url.port() == next && url.host().equals(host)))
            .findFirst()
            .orElseThrow();
    used.add(new Endpoint(host, port, isSecure));
    return used.getLast();
  }

  /**
   * Returns the addresses among {@code urls} at which one of {@code members} has served as a
   * target. A member keeps its peer port, which is the next after its private one.
   */
  static List<String> findPrivate(List<Member> members, List<String> urls) {
    Set<String> former = new TreeSet<>();
    for (Member member : members) {
      for (Endpoint peer : parse(member.peerUrls().stream())) {
        endpoints(member).forEach(own -> former.add(own.host() + ":" + (peer.port() - 1)));
      }
      parse(member.clientUrls().stream())
          .forEach(url -> former.remove(url.host() + ":" + url.port()));
    }
    return urls.stream()
        .map(url -> url.replaceFirst("^https?://", ""))
        .filter(former::contains)
        .distinct()
        .toList();
  }

  /** Creates {@code directory}, with a directory for each member. */
  void write(Path directory, Resolver resolver) throws IOException, ToolException {
    Map<Endpoint, Endpoint> listeners = new HashMap<>();
    for (Successor member : members) {
      for (Endpoint url : List.of(member.client(), member.peer())) {
        listeners.put(url, listener(url, resolver));
      }
    }
    String cluster =
        members.stream()
            .map(member -> member.name() + "=" + member.peer())
            .collect(Collectors.joining(","));
    Files.createDirectory(directory);
    for (Successor member : members) {
      Path own = Files.createDirectory(directory.resolve(member.name()));
      Files.writeString(
          own.resolve("member"),
          """
          ETCD_NAME=%s
          ETCD_INITIAL_CLUSTER=%s
          ETCD_INITIAL_ADVERTISE_PEER_URLS=%s
          ETCD_LISTEN_PEER_URLS=%s
          """
              .formatted(member.name(), cluster, member.peer(), listeners.get(member.peer())));
      Files.writeString(
          own.resolve("private"),
          """
          ETCD_ADVERTISE_CLIENT_URLS=%s
          ETCD_LISTEN_CLIENT_URLS=%s
          ETCD_LISTEN_CLIENT_HTTP_URLS=
          ETCD_LISTEN_METRICS_URLS=
          ETCD_AUTO_COMPACTION_RETENTION=0
          """
              .formatted(member.client(), listeners.get(member.client())));
      Files.writeString(
          own.resolve("restore"),
          """
          # Usage: sh restore BACKUP --data-dir DIRECTORY
          exec cairnutl snapshot restore "$@" --bump-revision 0 --name '%s' --initial-cluster '%s' --initial-advertise-peer-urls '%s'
          """
              .formatted(member.name(), cluster, member.peer()));
    }
  }

  /** A member cannot listen on a host name, and all addresses may be more than the source has. */
  private Endpoint listener(Endpoint url, Resolver resolver) throws ToolException {
    if (url.host().matches("localhost|[\\d.]+|\\[.*")) {
      return url;
    }
    String remedy =
        "; write the plan on a machine that knows the address at which the others reach it";
    InetAddress address;
    try {
      address = resolver.resolve(url.host());
    } catch (UnknownHostException e) {
      throw new ToolException(
          "cannot resolve '" + url.host() + "', on whose address a member must listen" + remedy, e);
    }
    // Debian gives a machine's own name a loopback address.
    if (address.isLoopbackAddress()
        && members.stream().map(member -> member.peer().host()).distinct().count() > 1) {
      throw new ToolException(
          "'"
              + url.host()
              + "' has a loopback address here, on which a member cannot listen for the others"
              + remedy);
    }
    String literal = address.getHostAddress();
    return new Endpoint(
        literal.contains(":") ? "[" + literal + "]" : literal, url.port(), url.isSecure());
  }

  private static List<Endpoint> endpoints(Member member) {
    return parse(Stream.concat(member.clientUrls().stream(), member.peerUrls().stream()));
  }

  private static List<Endpoint> parse(Stream<String> urls) {
    return urls.filter(url -> url.startsWith("http") && !url.endsWith(":0"))
        .map(url -> Endpoint.parse(url, false))
        .toList();
  }
}
