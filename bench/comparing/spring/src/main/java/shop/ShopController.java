package shop;

import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.*;

@RestController
public class ShopController {
  record NewCustomer(String name, int balance) {}
  record NewProduct(String name, int price, int stock) {}
  record NewPurchase(long customer, long product, int quantity) {}
  record TopUp(int amount) {}
  record Restock(int quantity) {}

  record Receipt(long id, int total, Purchase.Status status) {
    Receipt(Purchase purchase) {
      this(purchase.getId(), purchase.getTotal(), purchase.getStatus());
    }
  }

  private final ShopService shop;

  public ShopController(ShopService shop) {
    this.shop = shop;
  }

  @PostMapping("/customers")
  @ResponseStatus(HttpStatus.CREATED)
  Customer register(@RequestBody NewCustomer body) {
    return shop.register(body.name(), body.balance());
  }

  @PostMapping("/customers/{id}/top-up")
  Customer topUp(@PathVariable long id, @RequestBody TopUp body) {
    return shop.topUp(id, body.amount());
  }

  @PostMapping("/products")
  @ResponseStatus(HttpStatus.CREATED)
  Product addProduct(@RequestBody NewProduct body) {
    return shop.addProduct(body.name(), body.price(), body.stock());
  }

  @PostMapping("/products/{id}/restock")
  Product restock(@PathVariable long id, @RequestBody Restock body) {
    return shop.restock(id, body.quantity());
  }

  @PostMapping("/purchases")
  @ResponseStatus(HttpStatus.CREATED)
  Receipt order(@RequestBody NewPurchase body) {
    return new Receipt(shop.order(body.customer(), body.product(), body.quantity()));
  }

  @PostMapping("/purchases/{id}/pay")
  Receipt pay(@PathVariable long id) {
    return new Receipt(shop.pay(id));
  }

  @PostMapping("/purchases/{id}/cancel")
  Receipt cancel(@PathVariable long id) {
    return new Receipt(shop.cancel(id));
  }
}
