consensus: postgres
postgres: {url: "postgresql://cairn@db.example.com/cairn", passwordSecret: credentials}
persistence: {enabled: false}
spread: {required: false}
tls: {clientCertAuth: false}
auth:
  users:
    root: {password-file: password}
    shop: {password-file: shop, roles: [shop]}
  roles:
    shop: [{access: readwrite, prefix: /shop/}]
  passwordSecret: credentials
