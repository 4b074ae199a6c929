import json

from django.conf import settings
from django.db import transaction
from django.http import JsonResponse
from django.shortcuts import get_object_or_404
from django.views.decorators.http import require_GET, require_POST

from .models import Order, Product
from .tasks import award_points


@require_POST
@transaction.atomic
def create_order(request):
    body = json.loads(request.body)
    products = Product.objects if settings.SHOP_BUG == "race" else Product.objects.select_for_update()
    product = get_object_or_404(products, pk=body["product"])
    if product.stock == 0:
        return JsonResponse({"error": "sold out"}, status=409)
    product.stock -= 1
    product.save()
    order = Order.objects.create(product=product, customer_id=body["customer"])
    award_points.delay_on_commit(order.id)
    return JsonResponse({"id": order.id}, status=201)


@require_GET
def show_product(request, pk):
    product = get_object_or_404(Product, pk=pk)
    return JsonResponse({"id": product.id, "stock": product.stock})
