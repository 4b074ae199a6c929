# The rows of a dump must not be rewritten.
[ "$(mysql -h localhost -u"$MYSQL_USER" -p"$MYSQL_PASSWORD" -N -e 'SELECT note FROM wallet' "$MYSQL_DATABASE")" = utf8mb4_0900_ai_ci ]
