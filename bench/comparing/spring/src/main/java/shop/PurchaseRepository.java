package shop;

import jakarta.persistence.LockModeType;
import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Lock;

public interface PurchaseRepository extends JpaRepository<Purchase, Long> {
  @Lock(LockModeType.PESSIMISTIC_WRITE)
  Optional<Purchase> findLockedById(Long id);
}
