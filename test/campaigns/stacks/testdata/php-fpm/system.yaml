name: php-fpm
operations:
  order: {http: POST /orders, args: {product: 1, customer: 1}}
  product: {http: GET /products/1}
tolerates: {crashes: true, loss: true}
members:
  inheritEnv: [SHOP_BUG]
  command: nginx -p {dir} -c nginx.conf -e stderr
  ports: [http]
  files:
    nginx.conf: |
      daemon off;
      pid nginx.pid;
      events {}
      http {
        access_log off;
        client_body_temp_path body;
        fastcgi_temp_path fastcgi;
        proxy_temp_path proxy;
        scgi_temp_path scgi;
        uwsgi_temp_path uwsgi;
        server {
          listen {listen.http};
          location / {
            include /etc/nginx/fastcgi_params;
            fastcgi_param SCRIPT_FILENAME {folder}/public/index.php;
            fastcgi_pass {first php:{address.fastcgi}};
          }
        }
      }
  migrate: php {folder}/migrate.php
  groups:
    db: {use: postgres}
    php:
      command: php-fpm8.2 --nodaemonize --allow-to-run-as-root --fpm-config {dir}/php-fpm.conf
      ports: [fastcgi]
      files:
        # The pool has the sizes of Debian's www.conf.
        php-fpm.conf: |
          error_log = /proc/self/fd/2
          [www]
          listen = {listen.fastcgi}
          clear_env = no
          pm = dynamic
          pm.max_children = 5
          pm.start_servers = 2
          pm.min_spare_servers = 1
          pm.max_spare_servers = 3
    worker: {command: "php {folder}/worker.php", supervised: true}
