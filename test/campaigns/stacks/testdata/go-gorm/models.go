package main

import "gorm.io/gorm"

type Product struct {
	gorm.Model
	Name  string
	Stock int
}

type Customer struct {
	gorm.Model
	Name   string
	Points int
}

type Order struct {
	gorm.Model
	ProductID  uint
	CustomerID uint
}

// A Job asks the worker to award the points of an order.
type Job struct {
	gorm.Model
	OrderID uint
	Order   Order
}

func migrate(db *gorm.DB) error {
	if err := db.AutoMigrate(&Product{}, &Customer{}, &Order{}, &Job{}); err != nil {
		return err
	}
	if err := db.Create(&Product{Name: "Lamp", Stock: 100}).Error; err != nil {
		return err
	}
	return db.Create(&Customer{Name: "Ann"}).Error
}
