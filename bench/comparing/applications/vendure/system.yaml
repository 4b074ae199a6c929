name: vendure
operations:
  register:
    http: POST /shop-api
    weight: 0
    body: {query: 'mutation { registerCustomerAccount(input: { emailAddress: "ann@example.com", password: "test-1234" }) { __typename } }'}
  login:
    http: POST /shop-api
    weight: 0
    body: {query: 'mutation { login(username: "ann@example.com", password: "test-1234") { __typename } }'}
  addItem:
    http: POST /shop-api
    args: {variant: {int: [1, 2]}}
    body: {query: 'mutation($v: ID!) { r: addItemToOrder(productVariantId: $v, quantity: 1) { ... on Order { totalQuantity lines { id } } ... on ErrorResult { errorCode } } }', variables: {v: "{variant}"}}
  adjustLine:
    http: POST /shop-api
    args: {line: {from: addItem.body.data.r.lines.0.id}, quantity: {int: [2, 3]}}
    body: {query: 'mutation($l: ID!, $q: Int!) { r: adjustOrderLine(orderLineId: $l, quantity: $q) { ... on Order { totalQuantity } ... on ErrorResult { errorCode } } }', variables: {l: "{line}", q: "{quantity}"}}
  removeLine:
    http: POST /shop-api
    args: {line: {from: addItem.body.data.r.lines.0.id}}
    body: {query: 'mutation($l: ID!) { r: removeOrderLine(orderLineId: $l) { ... on Order { totalQuantity } ... on ErrorResult { errorCode } } }', variables: {l: "{line}"}}
  applyCoupon:
    http: POST /shop-api
    body: {query: 'mutation { r: applyCouponCode(couponCode: "TEN") { ... on Order { couponCodes } ... on ErrorResult { errorCode } } }'}
  setAddress:
    http: POST /shop-api
    args: {street: {oneOf: [Elm Street, Oak Street]}}
    body: {query: 'mutation($s: String!) { r: setOrderShippingAddress(input: { streetLine1: $s, countryCode: "AT" }) { ... on Order { state } ... on ErrorResult { errorCode } } }', variables: {s: "{street}"}}
  setShipping:
    http: POST /shop-api
    args: {method: {int: [1, 2]}}
    body: {query: 'mutation($m: ID!) { r: setOrderShippingMethod(shippingMethodId: $m) { ... on Order { shipping } ... on ErrorResult { errorCode } } }', variables: {m: "{method}"}}
  checkout:
    http: POST /shop-api
    body: {query: 'mutation { r: transitionOrderToState(state: "ArrangingPayment") { ... on Order { code state } ... on ErrorResult { errorCode } } }'}
  pay:
    http: POST /shop-api
    args: {order: {from: checkout.body.data.r.code}}
    body: {query: 'mutation($m: JSON!) { r: addPaymentToOrder(input: { method: "card", metadata: $m }) { ... on Order { state } ... on ErrorResult { errorCode } } }', variables: {m: {order: "{order}"}}}
given: [register, login, {addItem: {variant: 1}}, {setShipping: {method: 1}}]
requests: {headers: {Authorization: "Bearer {login.headers.vendure-auth-token}"}}
errors: {errorCode: refused, '"errors"': unknown}
tolerates: {crashes: true, loss: true}
members:
  command: node {folder}/server.cjs
  ports: [http]
  env: {PORT: "{port.http}"}
  migrate: node {folder}/migrate.cjs
  groups: {postgres: {use: postgres}}
