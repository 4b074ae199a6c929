package shop;

import jakarta.persistence.*;

@Entity
public class Product {
  @Id @GeneratedValue private Long id;

  private String name;
  private int price;
  private int stock;

  public Long getId() { return id; }
  public String getName() { return name; }
  public void setName(String name) { this.name = name; }
  public int getPrice() { return price; }
  public void setPrice(int price) { this.price = price; }
  public int getStock() { return stock; }
  public void setStock(int stock) { this.stock = stock; }
}
