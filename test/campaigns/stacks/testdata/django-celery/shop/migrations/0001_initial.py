from django.db import migrations, models


def seed(apps, schema_editor):
    apps.get_model("shop", "Product").objects.create(stock=100)
    apps.get_model("shop", "Customer").objects.create()


class Migration(migrations.Migration):
    initial = True
    operations = [
        migrations.CreateModel(
            "Product",
            [("id", models.BigAutoField(primary_key=True)), ("stock", models.IntegerField())],
        ),
        migrations.CreateModel(
            "Customer",
            [("id", models.BigAutoField(primary_key=True)), ("points", models.IntegerField(default=0))],
        ),
        migrations.CreateModel(
            "Order",
            [
                ("id", models.BigAutoField(primary_key=True)),
                ("product", models.ForeignKey("shop.Product", on_delete=models.PROTECT)),
                ("customer", models.ForeignKey("shop.Customer", on_delete=models.PROTECT)),
                ("awarded", models.BooleanField(default=False)),
                ("created_at", models.DateTimeField(auto_now_add=True)),
            ],
        ),
        migrations.RunPython(seed),
    ]
