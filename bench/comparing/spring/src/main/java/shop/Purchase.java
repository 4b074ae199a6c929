package shop;

import jakarta.persistence.*;
import java.time.Instant;

@Entity
public class Purchase {
  public enum Status { PLACED, PAID, CANCELED }

  /** Hibernate's default generator reserves 50 values of a sequence at a time, and keeps them in memory. */
  @Id @GeneratedValue private Long id;

  @ManyToOne(fetch = FetchType.LAZY, optional = false)
  private Customer customer;

  @ManyToOne(fetch = FetchType.LAZY, optional = false)
  private Product product;

  private int quantity;
  private int total;

  @Enumerated(EnumType.STRING)
  private Status status = Status.PLACED;

  private Instant createdAt = Instant.now();

  public Long getId() { return id; }
  public Customer getCustomer() { return customer; }
  public void setCustomer(Customer customer) { this.customer = customer; }
  public Product getProduct() { return product; }
  public void setProduct(Product product) { this.product = product; }
  public int getQuantity() { return quantity; }
  public void setQuantity(int quantity) { this.quantity = quantity; }
  public int getTotal() { return total; }
  public void setTotal(int total) { this.total = total; }
  public Status getStatus() { return status; }
  public void setStatus(Status status) { this.status = status; }
  public Instant getCreatedAt() { return createdAt; }
}
