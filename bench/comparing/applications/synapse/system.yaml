name: synapse
operations:
  ann: {http: POST /_matrix/client/v3/register, weight: 0, body: {username: ann, password: test-1234, device_id: PHONE, auth: {type: m.login.dummy}}}
  login:
    http: POST /_matrix/client/v3/login
    args: {device_id: {oneOf: [LAPTOP, TABLET]}}
    body: {type: m.login.password, identifier: {type: m.id.user, user: ann}, password: test-1234}
  renameDevice: {http: PUT /_matrix/client/v3/devices/LAPTOP, args: {display_name: {oneOf: [home, work]}}}
  deleteDevice:
    http: POST /_matrix/client/v3/delete_devices
    body: {devices: [LAPTOP], auth: {type: m.login.password, identifier: {type: m.id.user, user: ann}, password: test-1234}}
  uploadKeys:
    http: POST /_matrix/client/v3/keys/upload
    headers: {Authorization: "Bearer {login.body.access_token}"}
    # A placeholder in a key of the body is not filled, so the whole map is the argument.
    args: {one_time_keys: {oneOf: [{"signed_curve25519:K2": {key: two}}, {"signed_curve25519:K3": {key: three}}]}}
    body:
      device_keys: {user_id: "@ann:test", device_id: LAPTOP, algorithms: [m.olm.v1.curve25519-aes-sha2], keys: {"ed25519:LAPTOP": abc}, signatures: {}}
  claimKey: {http: POST /_matrix/client/v3/keys/claim, body: {one_time_keys: {"@ann:test": {LAPTOP: signed_curve25519}}}}
  uploadCrossSigning:
    http: POST /_matrix/client/v3/keys/device_signing/upload
    args:
      keys:
        oneOf:
          - {"ed25519:AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA": AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA}
          - {"ed25519:BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA": BBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBBA}
    body:
      master_key: {user_id: "@ann:test", usage: [master], keys: "{keys}"}
      auth: {type: m.login.password, identifier: {type: m.id.user, user: ann}, password: test-1234}
  createBackup: {http: POST /_matrix/client/v3/room_keys/version, body: {algorithm: m.megolm_backup.v1.curve25519-aes-sha2, auth_data: {public_key: abc}}}
  sendToDevice: {http: "PUT /_matrix/client/v3/sendToDevice/m.test/{id}", args: {id: tx}, body: {messages: {"@ann:test": {LAPTOP: {text: hello}}}}}
given: [ann, {login: {device_id: LAPTOP}}, {uploadKeys: {one_time_keys: {"signed_curve25519:K1": {key: one}}}}]
requests: {headers: {Authorization: "Bearer {ann.body.access_token}"}}
tolerates: {crashes: true, loss: true}
members:
  command: "{folder}/venv/bin/python -m synapse.app.homeserver -c homeserver.yaml"
  migrate: "{folder}/venv/bin/update_synapse_database --database-config homeserver.yaml --run-background-updates"
  ports: [http]
  files:
    homeserver.yaml: |
      server_name: test
      report_stats: false
      signing_key: ed25519 a_test AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA
      macaroon_secret_key: test
      trusted_key_servers: []
      federation_domain_whitelist: []
      enable_registration: true
      enable_registration_without_verification: true
      bcrypt_rounds: 4
      # A cache would outlast the restore of the database, so that each trial would need a new start.
      caches: {global_factor: 0}
      rc_login: {address: {per_second: 1000, burst_count: 1000}, account: {per_second: 1000, burst_count: 1000}}
      listeners: [{port: {port.http}, type: http, bind_addresses: ["{host}"], resources: [{names: [client]}]}]
      database: {name: psycopg2, allow_unsafe_locale: true, args: {dsn: "{first postgres:{url}}"}}
  groups: {postgres: {use: postgres}}
