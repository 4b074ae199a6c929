name: spring-boot
operations:
  order: {http: POST /orders, args: {product: 1, customer: 1}}
  product: {http: GET /products/1}
tolerates: {crashes: true, loss: true}
members:
  inheritEnv: [SHOP_BUG]
  # Flyway migrates the database at each start.
  command: java -jar {folder}/target/shop-1.0.jar
  ports: [http]
  env:
    SERVER_PORT: "{port.http}"
    SPRING_DATASOURCE_URL: "jdbc:postgresql://{first db:{address.sql}}/shop"
    SPRING_DATASOURCE_USERNAME: shop
    SPRING_DATASOURCE_PASSWORD: shop
  groups:
    db: {use: postgres, user: shop, password: shop, database: shop}
