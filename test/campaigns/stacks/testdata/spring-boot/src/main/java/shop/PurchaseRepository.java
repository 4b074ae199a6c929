package shop;

import java.util.List;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.transaction.annotation.Transactional;

public interface PurchaseRepository extends JpaRepository<Purchase, Long> {
  List<Purchase> findByRewardedFalseOrderById();

  /** Returns 0 if the purchase was rewarded before. */
  @Transactional
  @Modifying
  @Query("update Purchase p set p.rewarded = true where p.id = :id and p.rewarded = false")
  int markRewarded(long id);
}
