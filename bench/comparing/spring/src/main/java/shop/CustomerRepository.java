package shop;

import jakarta.persistence.LockModeType;
import java.util.Optional;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Lock;

public interface CustomerRepository extends JpaRepository<Customer, Long> {
  @Lock(LockModeType.PESSIMISTIC_WRITE)
  Optional<Customer> findLockedById(Long id);
}
