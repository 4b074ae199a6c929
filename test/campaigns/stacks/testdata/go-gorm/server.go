package main

import (
	"encoding/json"
	"errors"
	"net/http"
	"os"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

var errSoldOut = errors.New("sold out")

func serve(db *gorm.DB) error {
	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		var input struct{ Product, Customer uint }
		if err := json.NewDecoder(r.Body).Decode(&input); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		order := Order{ProductID: input.Product, CustomerID: input.Customer}
		err := db.WithContext(r.Context()).Transaction(func(tx *gorm.DB) error { return placeOrder(tx, &order) })
		respond(w, http.StatusCreated, order, err)
	})
	http.HandleFunc("GET /products/{id}", func(w http.ResponseWriter, r *http.Request) {
		var product Product
		err := db.WithContext(r.Context()).First(&product, "id = ?", r.PathValue("id")).Error
		respond(w, http.StatusOK, product, err)
	})
	return http.ListenAndServe(":"+os.Getenv("PORT"), nil)
}

func placeOrder(tx *gorm.DB, order *Order) error {
	query := tx.Clauses(clause.Locking{Strength: "UPDATE"})
	if bug == "race" {
		query = tx
	}
	var product Product
	if err := query.First(&product, order.ProductID).Error; err != nil {
		return err
	}
	if product.Stock == 0 {
		return errSoldOut
	}
	product.Stock--
	if err := tx.Save(&product).Error; err != nil {
		return err
	}
	if err := tx.Create(order).Error; err != nil {
		return err
	}
	return tx.Create(&Job{OrderID: order.ID}).Error
}

func respond(w http.ResponseWriter, status int, body any, err error) {
	switch {
	case errors.Is(err, gorm.ErrRecordNotFound):
		http.Error(w, err.Error(), http.StatusNotFound)
	case errors.Is(err, errSoldOut):
		http.Error(w, err.Error(), http.StatusConflict)
	case err != nil:
		http.Error(w, err.Error(), http.StatusInternalServerError)
	default:
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		json.NewEncoder(w).Encode(body)
	}
}
