from django.urls import path

from shop import views

urlpatterns = [
    path("orders", views.create_order),
    path("products/<int:pk>", views.show_product),
]
