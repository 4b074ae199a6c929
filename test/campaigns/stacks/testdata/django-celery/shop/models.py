from django.db import models


class Product(models.Model):
    stock = models.IntegerField()


class Customer(models.Model):
    points = models.IntegerField(default=0)


class Order(models.Model):
    product = models.ForeignKey(Product, on_delete=models.PROTECT)
    customer = models.ForeignKey(Customer, on_delete=models.PROTECT)
    awarded = models.BooleanField(default=False)
    created_at = models.DateTimeField(auto_now_add=True)
