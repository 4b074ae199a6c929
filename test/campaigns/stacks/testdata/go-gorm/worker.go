package main

import (
	"log"
	"time"

	"gorm.io/gorm"
	"gorm.io/gorm/clause"
)

func work(db *gorm.DB) error {
	for range time.Tick(time.Second) {
		var err error
		if bug == "job" {
			// Without a transaction, a crash between the award and the deletion repeats the job.
			err = runJobs(db)
		} else {
			err = db.Transaction(runJobs)
		}
		if err != nil {
			log.Print(err)
		}
	}
	return nil
}

func runJobs(db *gorm.DB) error {
	var jobs []Job
	lock := clause.Locking{Strength: "UPDATE", Options: "SKIP LOCKED"}
	if err := db.Clauses(lock).Preload("Order").Order("id").Limit(10).Find(&jobs).Error; err != nil {
		return err
	}
	for _, job := range jobs {
		customer := db.Model(&Customer{}).Where("id = ?", job.Order.CustomerID)
		if err := customer.Update("points", gorm.Expr("points + ?", 10)).Error; err != nil {
			return err
		}
		if err := db.Delete(&job).Error; err != nil {
			return err
		}
	}
	return nil
}
