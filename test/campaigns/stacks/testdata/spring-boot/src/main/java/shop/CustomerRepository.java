package shop;

import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.Modifying;
import org.springframework.data.jpa.repository.Query;
import org.springframework.transaction.annotation.Transactional;

public interface CustomerRepository extends JpaRepository<Customer, Long> {
  @Transactional
  @Modifying
  @Query("update Customer c set c.points = c.points + :points where c.id = :id")
  void addPoints(long id, int points);
}
