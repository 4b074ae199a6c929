#!/bin/sh
set -e
python3 -m venv venv
# The other releases are from the same period.
venv/bin/pip install --quiet --prefer-binary matrix-synapse==1.108.0 twisted==24.3.0 prometheus_client==0.20.0 psycopg2-binary==2.9.13 setuptools==65.5.0
