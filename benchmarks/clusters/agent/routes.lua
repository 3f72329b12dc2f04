-- SPDX-License-Identifier: Apache-2.0

-- Keeps routes as an API gateway in LuaJIT does: through the JSON gateway, with revisions as Lua's numbers.
--
--   routes.lua URL watch FILE        keeps the keys below /routes/ in FILE, as a JSON object
--   routes.lua URL patch KEY VALUE   writes the value, unless the key has changed since it was read
local cjson, http, mime, socket = require("cjson"), require("socket.http"), require("mime"), require("socket")
local ltn12 = require("ltn12")

local url, verb = arg[1], arg[2]
local function encode(text) return (mime.b64(text)) end
local function decode(text) return (mime.unb64(text)) end
local prefix, prefix_end = encode("/routes/"), encode("/routes0")

-- Gives each line of the response to `take`, until that returns true. A quiet response ends after a second.
local function stream(method, request, take)
  local body, pending = cjson.encode(request), ""
  http.TIMEOUT = method == "watch" and 1 or 10
  http.request{url = url .. "/v3/" .. method, method = "POST", source = ltn12.source.string(body), headers = {["content-length"] = #body},
    sink = function(chunk)
      pending = pending .. (chunk or "\n")
      for line in pending:gmatch("([^\n]+)\n") do
        if take(cjson.decode(line)) then return nil, "taken" end
      end
      pending = pending:match("[^\n]*$")
      return 1
    end}
end

local function call(method, request)
  local response
  stream(method, request, function(message) response = message end)
  return response and response.header and response
end

local function patch(key, value)
  local found = assert(call("kv/range", {key = encode(key)}), "the read has failed")
  local response = assert(call("kv/txn", {
    compare = {{key = encode(key), target = "MOD", mod_revision = found.kvs and tonumber(found.kvs[1].mod_revision) or 0}},
    success = {{request_put = {key = encode(key), value = encode(value)}}}}), "the write has failed")
  assert(response.succeeded, "the guarded update was refused, although nothing else writes the key")
end

local function watch(file)
  local routes, revision
  local function publish()
    local draft = assert(io.open(file .. ".new", "w"))
    draft:write(cjson.encode(routes))
    draft:close()
    assert(os.rename(file .. ".new", file))
  end
  while true do
    local listed = not revision and call("kv/range", {key = prefix, range_end = prefix_end})
    if listed then
      routes, revision = {}, tonumber(listed.header.revision)
      for _, kv in ipairs(listed.kvs or {}) do routes[decode(kv.key)] = decode(kv.value) end
      publish()
    end
    if revision then
      stream("watch", {create_request = {key = prefix, range_end = prefix_end, start_revision = revision + 1}}, function(message)
        if not message.result then return true end
        if message.result.compact_revision then revision = nil return true end
        for _, event in ipairs(message.result.events or {}) do
          routes[decode(event.kv.key)] = event.type ~= "DELETE" and decode(event.kv.value) or nil
          revision = tonumber(event.kv.mod_revision)
        end
        publish()
      end)
    end
    socket.sleep(0.1)
  end
end

if verb == "patch" then patch(arg[3], arg[4]) else watch(arg[3]) end
