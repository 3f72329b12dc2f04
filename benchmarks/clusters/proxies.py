# SPDX-License-Identifier: Apache-2.0
"""nginx and HAProxy in front of a cluster. HAProxy is configured as the manual advises."""

from cluster import CLIENT, CLIENT_PORT, PLAIN_PORT, Cluster, tool

OFFSETS = {"nginx": 100, "haproxy": 200}  # From a member's port to the proxy's.


def url(c: Cluster, proxy: str, port: int, victim: int) -> str:
    """HAProxy has a port for each member, which it prefers there. So its clients meet the fault."""
    return c.url(CLIENT, port).replace(f":{port}", f":{port + OFFSETS[proxy] + 10 * victim * (proxy == 'haproxy')}")


def nginx(c: Cluster, port: int) -> str:
    """Without TLS, nginx opens a connection for each request, which is its default."""
    is_tls = port != PLAIN_PORT
    return f"""
        upstream to{port} {{ {"".join(f"server {c.ip(m)}:{port};" for m in c.members)} {"keepalive 64;" * is_tls} }}
        server {{
            listen {c.ip(CLIENT)}:{port + OFFSETS["nginx"]} http2 {"ssl" * is_tls};
            ssl_certificate {tool("all.pem")}; grpc_ssl_certificate {tool("all.pem")};
            ssl_certificate_key {tool("all.key")}; grpc_ssl_certificate_key {tool("all.key")};
            location / {{ grpc_pass grpc{"s" * is_tls}://to{port}; }}
        }}"""


def haproxy(c: Cluster, port: int, preferred: int) -> str:
    return f"""
        listen to{port}-{preferred}
          bind {url(c, "haproxy", port, preferred).split("//")[1]}
          default-server on-marked-down shutdown-sessions
    """ + "".join(f"server m{m} {c.ip(m)}:{port} track checks/m{m} {'backup' * (m != preferred)}\n" for m in c.members)


def checks(c: Cluster) -> str:
    return f"""
        backend checks
          option httpchk GET {"/readyz" if c.request(0, "GET", "/livez", seconds=30) else "/health"}
          timeout check 5s
    """ + "".join(f"server m{m} {c.ip(m)}:{PLAIN_PORT} check inter 1s fall 2\n" for m in c.members)


def start(c: Cluster) -> None:
    """Starts both proxies. Their timeouts are raised, because they would end every quiet stream."""
    paths = "".join(f"{kind}_temp_path {c.directory}/nginx;" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    with open(f"{c.directory}/nginx.conf", "w") as file:
        file.write(f"daemon off; master_process off; pid {c.directory}/nginx.pid; events {{ worker_connections 4096; }}"
                   f" http {{ access_log off; grpc_read_timeout 1h; grpc_send_timeout 1h; client_body_timeout 1h; {paths}"
                   f" {nginx(c, CLIENT_PORT)} {nginx(c, PLAIN_PORT)} }}")
    with open(f"{c.directory}/haproxy.cfg", "w") as file:
        file.write("global\n maxconn 2000\ndefaults\n mode tcp\n timeout connect 5s\n timeout client 1h\n timeout server 1h\n"
                   + checks(c) + "".join(haproxy(c, port, m) for port in (CLIENT_PORT, PLAIN_PORT) for m in c.members))
    c.hosts.append(c.spawn("nginx", "nginx", "-e", "stderr", "-c", f"{c.directory}/nginx.conf"))
    c.hosts.append(c.spawn("haproxy", "haproxy", "-db", "-f", f"{c.directory}/haproxy.cfg"))
