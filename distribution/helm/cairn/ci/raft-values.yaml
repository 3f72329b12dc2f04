auth:
  users:
    root: {no-password: true}
    shop: {password-file: shop, roles: [shop]}
  roles:
    shop: [{access: readwrite, prefix: /shop/}]
  passwordSecret: credentials
archive: {claim: backups, keySecret: credentials}
