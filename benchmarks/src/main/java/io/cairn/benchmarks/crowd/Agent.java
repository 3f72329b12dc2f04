// SPDX-License-Identifier: Apache-2.0
package io.cairn.benchmarks.crowd;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/** Executes the orders on its standard input with jetcd or with Cairn's client. */
public final class Agent {
  private final Map<String, Library> clients = new ConcurrentHashMap<>();
  private final boolean isJetcd;
  private final Path certificates;

  private Agent(boolean isJetcd, Path certificates) {
    this.isJetcd = isJetcd;
    this.certificates = certificates;
  }

  /** Takes the name of the library, and the directory of the certificates. */
  public static void main(String[] arguments) {
    Agent agent = new Agent(arguments[0].equals("jetcd"), Path.of(arguments[1]));
    for (String line = IO.readln(); line != null; line = IO.readln()) {
      List<String> words = List.of(line.split(" ", -1));
      Thread.startVirtualThread(() -> agent.obey(words));
    }
  }

  private void obey(List<String> words) {
    String id = words.getFirst();
    try {
      execute(
          words.get(1),
          words.get(2),
          words.subList(3, words.size()),
          what -> IO.println(id + " report " + what));
      IO.println(id + " done");
    } catch (Exception e) {
      IO.println(
          id
              + " failed "
              + String.valueOf(e instanceof ExecutionException ? e.getCause() : e)
                  .replaceAll("\\s", " "));
    }
  }

  private void execute(String verb, String name, List<String> arguments, Consumer<Object> report)
      throws ExecutionException, InterruptedException, IOException, TimeoutException {
    if (verb.equals("connect")) {
      String[] urls = arguments.get(0).split(",", -1);
      String login = arguments.get(1);
      clients.put(
          name,
          isJetcd
              ? new JetcdLibrary(urls, login, certificates)
              : new CairnLibrary(urls, login, certificates));
      return;
    }
    Library client = Objects.requireNonNull(clients.get(name));
    switch (verb) {
      case "get" -> await(client.get(arguments.get(0)), arguments.get(1));
      case "put" -> await(client.put(arguments.get(0), arguments.get(2)), arguments.get(1));
      case "watch" ->
          client.watch(arguments.get(0), arguments.get(1).equals("strict"), report).get();
      case "session" -> client.session(Integer.parseInt(arguments.get(0)), report).get();
      case "lock" -> client.lock(Integer.parseInt(arguments.get(0)), arguments.get(1), report);
      case "close" -> {
        clients.remove(name);
        client.close();
      }
      default -> throw new IllegalArgumentException("unknown order " + verb);
    }
  }

  /** Neither library has a deadline for a single request, so applications wait like this. */
  private static void await(Future<?> response, String seconds)
      throws ExecutionException, InterruptedException, TimeoutException {
    try {
      response.get(
          seconds.equals("0") ? Long.MAX_VALUE : Long.parseLong(seconds), TimeUnit.SECONDS);
    } finally {
      response.cancel(true);
    }
  }
}
