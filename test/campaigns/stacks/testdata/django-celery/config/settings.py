import os

import dj_database_url

SHOP_BUG = os.environ.get("SHOP_BUG")

SECRET_KEY = "only-for-tests"
ALLOWED_HOSTS = ["*"]
INSTALLED_APPS = ["shop"]
ROOT_URLCONF = "config.urls"
DATABASES = {"default": dj_database_url.config()}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
TIME_ZONE = "UTC"

CELERY_BROKER_URL = os.environ.get("REDIS_URL")
CELERY_RESULT_BACKEND = CELERY_BROKER_URL
# Without this sweep, a crash between an order's commit and its task loses the points.
if SHOP_BUG != "job":
    CELERY_BEAT_SCHEDULE = {"sweep": {"task": "shop.tasks.sweep_orders", "schedule": 5}}
