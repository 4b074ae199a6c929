package shop;

import java.util.Optional;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.server.ResponseStatusException;

/** Each update locks the rows that it changes. With BUG=lost-restock, `restock` reads its product without a lock. */
@Service
@Transactional
public class ShopService {
  private final CustomerRepository customers;
  private final ProductRepository products;
  private final PurchaseRepository purchases;
  private final String bug;

  public ShopService(
      CustomerRepository customers,
      ProductRepository products,
      PurchaseRepository purchases,
      @Value("${BUG:none}") String bug) {
    this.customers = customers;
    this.products = products;
    this.purchases = purchases;
    this.bug = bug;
  }

  public Customer register(String name, int balance) {
    Customer customer = new Customer();
    customer.setName(name);
    customer.setBalance(balance);
    return customers.save(customer);
  }

  public Product addProduct(String name, int price, int stock) {
    Product product = new Product();
    product.setName(name);
    product.setPrice(price);
    product.setStock(stock);
    return products.save(product);
  }

  public Customer topUp(long id, int amount) {
    Customer customer = require(customers.findLockedById(id));
    customer.setBalance(customer.getBalance() + amount);
    return customer;
  }

  public Product restock(long id, int quantity) {
    Product product = require(bug.equals("lost-restock") ? products.findById(id) : products.findLockedById(id));
    product.setStock(product.getStock() + quantity);
    return product;
  }

  public Purchase order(long customerId, long productId, int quantity) {
    Customer customer = require(customers.findById(customerId));
    Product product = require(products.findLockedById(productId));
    if (product.getStock() < quantity) throw new ResponseStatusException(HttpStatus.CONFLICT, "out of stock");
    product.setStock(product.getStock() - quantity);
    Purchase purchase = new Purchase();
    purchase.setCustomer(customer);
    purchase.setProduct(product);
    purchase.setQuantity(quantity);
    purchase.setTotal(quantity * product.getPrice());
    return purchases.save(purchase);
  }

  public Purchase pay(long id) {
    Purchase purchase = lockPlacedPurchase(id);
    Customer customer = require(customers.findLockedById(purchase.getCustomer().getId()));
    if (customer.getBalance() < purchase.getTotal())
      throw new ResponseStatusException(HttpStatus.CONFLICT, "insufficient balance");
    customer.setBalance(customer.getBalance() - purchase.getTotal());
    purchase.setStatus(Purchase.Status.PAID);
    return purchase;
  }

  public Purchase cancel(long id) {
    Purchase purchase = lockPlacedPurchase(id);
    Product product = require(products.findLockedById(purchase.getProduct().getId()));
    product.setStock(product.getStock() + purchase.getQuantity());
    purchase.setStatus(Purchase.Status.CANCELED);
    return purchase;
  }

  private Purchase lockPlacedPurchase(long id) {
    Purchase purchase = require(purchases.findLockedById(id));
    if (purchase.getStatus() != Purchase.Status.PLACED)
      throw new ResponseStatusException(HttpStatus.CONFLICT, "already paid or canceled");
    return purchase;
  }

  private static <T> T require(Optional<T> row) {
    return row.orElseThrow(() -> new ResponseStatusException(HttpStatus.NOT_FOUND));
  }
}
