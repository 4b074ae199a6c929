# A shop with six updates, in Spring Boot with Spring Data JPA. build.sh must run first.
name: spring-shop
config: {bug: none} # or lost-restock
operations:
  register: {http: POST /customers, args: {name: {const: ann}, balance: 100}, weight: 0}
  add-product: {http: POST /products, args: {name: {oneOf: [hat, mug]}, price: {int: [2, 5]}, stock: 10}}
  top-up: {http: "POST /customers/{id}/top-up", args: {id: {from: register.body.id}, amount: {int: [1, 9]}}}
  restock: {http: "POST /products/{id}/restock", args: {id: {from: add-product.body.id}, quantity: {int: [1, 9]}}}
  order:
    http: POST /purchases
    args: {customer: {from: register.body.id}, product: {from: add-product.body.id}, quantity: {int: [1, 3]}}
  pay: {http: "POST /purchases/{id}/pay", args: {id: {from: order.body.id}}}
  cancel: {http: "POST /purchases/{id}/cancel", args: {id: {from: order.body.id}}}
given: [register, add-product]
tolerates: {crashes: true, loss: true}
members:
  ports: {http: 8080}
  requires: {java: apt-get install default-jre-headless}
  env: {BUG: "{config.bug}"}
  command: >
    exec java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xmx256m
    -Xshare:on -XX:SharedArchiveFile={folder}/app/shop.jsa -jar {folder}/app/shop.jar
  ready: Started ShopApplication
  groups:
    db: {use: postgres, user: shop, password: shop, database: shop}
