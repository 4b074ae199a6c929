package shop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.server.ResponseStatusException;

@RestController
public class ShopController {
  record OrderRequest(long product, long customer) {}

  private final ProductRepository products;
  private final PurchaseRepository purchases;

  @Value("${shop.bug:}")
  private String bug;

  public ShopController(ProductRepository products, PurchaseRepository purchases) {
    this.products = products;
    this.purchases = purchases;
  }

  @PostMapping("/orders")
  @ResponseStatus(HttpStatus.CREATED)
  @Transactional
  public Purchase order(@RequestBody OrderRequest request) {
    long id = request.product();
    var found = bug.equals("race") ? products.findById(id) : products.findLockedById(id);
    Product product = found.orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
    if (product.getStock() == 0) {
      throw new ResponseStatusException(HttpStatus.CONFLICT, "sold out");
    }
    product.setStock(product.getStock() - 1);
    return purchases.save(new Purchase(id, request.customer()));
  }

  @GetMapping("/products/{id}")
  public ResponseEntity<Product> product(@PathVariable long id) {
    return ResponseEntity.of(products.findById(id));
  }
}
