from celery import shared_task
from django.db import transaction
from django.db.models import F

from .models import Customer, Order


@shared_task
def award_points(order_id):
    """Awards the points of an order once, however often it runs."""
    with transaction.atomic():
        if Order.objects.filter(pk=order_id, awarded=False).update(awarded=True):
            Customer.objects.filter(order=order_id).update(points=F("points") + 10)


@shared_task
def sweep_orders():
    """Queues the tasks that a crash may have lost."""
    for order_id in Order.objects.filter(awarded=False).values_list("id", flat=True):
        award_points.delay(order_id)
