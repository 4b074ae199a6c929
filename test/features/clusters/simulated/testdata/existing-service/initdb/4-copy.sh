#!/bin/bash
psql --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" -c 'COPY log (step) FROM STDIN' </docker-entrypoint-initdb.d/steps.csv
