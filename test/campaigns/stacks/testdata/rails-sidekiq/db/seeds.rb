Product.create!(stock: 100)
Customer.create!
