volumes:
  data:
    x-skep:
      backup:
        verify: >-
          echo 'SELECT count(*) FROM orders' |
          /usr/bin/setpriv --reuid $$(stat -c %u $$PGDATA) postgres --single -c exit_on_error=on shop
