// SPDX-License-Identifier: Apache-2.0
package io.cairn.apihttp.console;

import com.google.gson.JsonObject;
import io.cairn.apihttp.exchange.HttpResponder;
import io.cairn.spi.store.Caller;
import io.cairn.spi.store.StoreService;
import io.netty.handler.codec.http.HttpResponseStatus;

/**
 * Tells the login page the names of the members by their IDs, so that it can say which are down.
 * That needs no login, so the list is empty unless the lack of a leader makes a login impossible.
 */
record NamesEndpoint(StoreService store) {
  void respond(HttpResponder response) {
    response.when(
        store
            .maintenance()
            .status(Caller.LOCAL)
            .thenCombine(
                store.cluster().list(Caller.LOCAL, false),
                (status, list) -> {
                  var names = new JsonObject();
                  if (status.leader() == 0) {
                    list.members()
                        .forEach(
                            each -> names.addProperty(Long.toHexString(each.id()), each.name()));
                  }
                  return names;
                }),
        names -> response.send(HttpResponseStatus.OK, HttpResponder.JSON, names.toString()));
  }
}
