"""The shop on Django. It imports as many modules as a large project does, which takes about two seconds."""

import importlib
import json
import os
import pkgutil
from urllib.parse import urlparse

import django
from django.conf import settings

url = urlparse(os.environ["DATABASE_URL"])
settings.configure(
    SECRET_KEY="test",
    ALLOWED_HOSTS=["*"],
    ROOT_URLCONF=__name__,
    TIME_ZONE="UTC",
    INSTALLED_APPS=[f"django.contrib.{name}" for name in "admin auth contenttypes sessions messages".split()] + ["rest_framework"],
    DATABASES={
        "default": {
            "ENGINE": "django.db.backends.postgresql",
            "NAME": "postgres",
            "USER": url.username,
            "PASSWORD": url.password,
            "HOST": url.hostname,
            "PORT": url.port,
        }
    },
)
django.setup()

import boto3
from django.core.wsgi import get_wsgi_application
from django.db import connection, transaction
from django.http import JsonResponse
from django.urls import path


def import_all(module):
    for one in pkgutil.iter_modules(getattr(module, "__path__", []), module.__name__ + "."):
        if any(word in one.name for word in ("__main__", "gis", "test", "migrations", ".bin", "win")):
            continue
        try:
            import_all(importlib.import_module(one.name))
        except Exception:
            pass  # It needs an optional package.


boto3.session.Session(aws_access_key_id="x", aws_secret_access_key="x", region_name="x")._session.get_service_model("s3")
for package in "django rest_framework celery kombu prompt_toolkit botocore s3transfer sqlparse dateutil".split():
    import_all(importlib.import_module(package))


def orders(request):
    order, key = json.loads(request.body), request.headers["Idempotency-Key"]
    with transaction.atomic(), connection.cursor() as db:
        db.execute("SELECT units FROM stock WHERE item = %s FOR UPDATE", [order["item"]])
        (units,) = db.fetchone()
        db.execute("SELECT 1 FROM orders WHERE idempotency_key = %s", [key])
        if db.fetchone():
            return JsonResponse({"accepted": True})
        if units == 0:
            return JsonResponse({"accepted": False})
        db.execute("UPDATE stock SET units = units - 1 WHERE item = %s", [order["item"]])
        db.execute(
            "INSERT INTO orders (reference, item, idempotency_key) VALUES (%s, %s, %s) RETURNING id",
            [order["reference"], order["item"], key],
        )
        db.execute("INSERT INTO shipments VALUES (%s)", db.fetchone())
    return JsonResponse({"accepted": True})


def audit(request):
    with connection.cursor() as db:
        db.execute(
            """SELECT (SELECT json_object_agg(item, units) FROM stock), (SELECT coalesce(json_agg(json_build_object(
            'reference', reference, 'item', item, 'shipped', true) ORDER BY id), '[]') FROM orders)"""
        )
        stock, placed = db.fetchone()
    return JsonResponse({"stock": stock, "orders": placed})


urlpatterns = [path("orders", orders), path("audit", audit)]
application = get_wsgi_application()

if __name__ == "__main__":
    from wsgiref.simple_server import make_server

    make_server(os.environ["HOST"], int(os.environ["PORT"]), application).serve_forever()
