name: httpd
extends: g-set
adapter: ./adapter.mjs
members:
  ports: [client]
  requires: {apache2: apt-get install apache2-bin}
  install: mkdir files
  files:
    httpd.conf: |
      LoadModule mpm_event_module /usr/lib/apache2/modules/mod_mpm_event.so
      LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
      LoadModule dav_module /usr/lib/apache2/modules/mod_dav.so
      LoadModule dav_fs_module /usr/lib/apache2/modules/mod_dav_fs.so
      ServerName {name}
      Listen {listen.client}
      Listen {host}:8080
      Mutex sysvsem
      PidFile httpd.pid
      ErrorLog error.log
      DocumentRoot files
      DavLockDB locks
      <Location />
        Dav On
      </Location>
  command: apache2 -d {dir} -f httpd.conf -D FOREGROUND
