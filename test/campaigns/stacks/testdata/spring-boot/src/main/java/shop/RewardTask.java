package shop;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.stereotype.Component;
import org.springframework.transaction.support.TransactionTemplate;

@Component
public class RewardTask {
  private final PurchaseRepository purchases;
  private final CustomerRepository customers;
  private final TransactionTemplate transaction;

  @Value("${shop.bug:}")
  private String bug;

  public RewardTask(PurchaseRepository purchases, CustomerRepository customers, TransactionTemplate transaction) {
    this.purchases = purchases;
    this.customers = customers;
    this.transaction = transaction;
  }

  @Scheduled(fixedDelay = 1000)
  public void rewardPurchases() {
    for (Purchase purchase : purchases.findByRewardedFalseOrderById()) {
      if (bug.equals("job")) {
        // Each update commits by itself, so a crash between them loses the points.
        reward(purchase);
      } else {
        transaction.executeWithoutResult(status -> reward(purchase));
      }
    }
  }

  private void reward(Purchase purchase) {
    if (purchases.markRewarded(purchase.getId()) == 1) {
      customers.addPoints(purchase.getCustomerId(), 10);
    }
  }
}
