package shop;

import jakarta.persistence.Entity;
import jakarta.persistence.GeneratedValue;
import jakarta.persistence.GenerationType;
import jakarta.persistence.Id;
import java.time.Instant;
import org.hibernate.annotations.CreationTimestamp;

/** An order. That word is reserved in SQL. */
@Entity
public class Purchase {
  @Id
  @GeneratedValue(strategy = GenerationType.IDENTITY)
  private Long id;

  private long productId;
  private long customerId;
  private boolean rewarded;
  @CreationTimestamp private Instant createdAt;

  protected Purchase() {}

  public Purchase(long productId, long customerId) {
    this.productId = productId;
    this.customerId = customerId;
  }

  public Long getId() {
    return id;
  }

  public long getCustomerId() {
    return customerId;
  }
}
