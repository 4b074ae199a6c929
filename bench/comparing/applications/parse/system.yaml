name: parse
operations:
  ann: {http: POST /parse/users, weight: 0, body: {username: ann, password: test-1234, email: ann@example.com}}
  bob: {http: POST /parse/users, weight: 0, body: {username: bob, password: test-1234}}
  totp: {http: GET /totp, group: phone, weight: 0}
  enrol:
    http: "PUT /parse/users/{bob.body.objectId}"
    weight: 0
    headers: {X-Parse-Session-Token: "{bob.body.sessionToken}"}
    body: {authData: {mfa: {secret: ABCDEFGHIJKLMNOPQRSTUVWXYZ234567, token: "{totp.body.code}"}}}
  recovery: {http: POST /first, group: phone, weight: 0, body: {codes: "{enrol.body.authDataResponse.mfa.recovery}"}}
  verifyMail: {http: GET /verify/ann, group: phone, weight: 0}
  resetMail: {http: GET /reset/ann, group: phone, weight: 0}
  signUp: {http: POST /parse/users, args: {username: {oneOf: [cy, di]}}, body: {password: test-1234, email: "{username}@example.com", username: "{username}"}}
  login: {http: POST /parse/login, body: {username: ann, password: test-1234}}
  changePassword:
    http: "PUT /parse/users/{ann.body.objectId}"
    headers: {X-Parse-Session-Token: "{ann.body.sessionToken}"}
    args: {password: {oneOf: [new-1111, new-2222]}}
  requestReset: {http: POST /parse/requestPasswordReset, body: {email: ann@example.com}}
  resetPassword:
    http: POST /parse/apps/app/request_password_reset
    form: true
    headers: {X-Requested-With: XMLHttpRequest}
    args: {new_password: {oneOf: [new-3333, new-4444]}}
    body: {token: "{resetMail.body.token}"}
  verifyEmail: {http: "GET /parse/apps/app/verify_email?token={verifyMail.body.token}", readOnly: false}
  loginTotp: {http: POST /parse/login, args: {code: {from: totp.body.code}}, body: {username: bob, password: test-1234, authData: {mfa: {token: "{code}"}}}}
  loginRecovery: {http: POST /parse/login, body: {username: bob, password: test-1234, authData: {mfa: {token: "{recovery.body.code}"}}}}
given: [ann, bob, totp, enrol, recovery, verifyMail, requestReset, resetMail]
requests: {headers: {X-Parse-Application-Id: app}}
tolerates: {crashes: true, loss: true}
members:
  command: node {folder}/server.cjs
  ready: parse is ready
  ports: [http]
  env: {PORT: "{port.http}", PARSE_SERVER_LOGS_FOLDER: "null", MAIL_URL: "{first phone:http://{host}:{port.http}}"}
  groups:
    postgres: {use: postgres}
    phone: {command: "node {folder}/phone.cjs {port.http}", ports: [http]}
