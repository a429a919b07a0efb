services:
  web:
    build: .
    pre_start: [{command: python3 migrate.py}]
    secrets: [db_login]
    depends_on:
      db: {condition: service_healthy}
    healthcheck:
      test: wget -q -O /dev/null http://127.0.0.1:8000/health
      interval: 2s
      start_period: 1m
    deploy:
      replicas: 3
      update_config: {order: start-first}
    x-skep:
      routes: ["${DOMAIN:-shop.localhost}:8000"]

  report:
    build: .
    command: python3 report.py
    secrets: [db_login]
    x-skep:
      schedule: {cron: "0 2 * * *", timeout: 10m}

  db:
    image: postgres:19
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/db_password
    secrets: [db_password]
    volumes: ["data:/var/lib/postgresql"]
    healthcheck:
      test: pg_isready -h 127.0.0.1 -U shop
      interval: 2s
      start_period: 1m

volumes:
  data:

secrets:
  # The first password of the role shop. PostgreSQL uses this secret only to initialize an empty volume.
  db_password: {external: true, name: shop_db_password}
  # ROLE:PASSWORD. The database does not mount this secret, so that an update does not restart the database.
  db_login: {external: true, name: shop_db_login}
