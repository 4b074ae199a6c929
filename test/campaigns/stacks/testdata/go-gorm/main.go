// A shop on net/http and GORM, whose worker polls a table of jobs. SHOP_BUG selects a bug: "race" or "job".
package main

import (
	"log"
	"os"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

var bug = os.Getenv("SHOP_BUG")

func main() {
	commands := map[string]func(*gorm.DB) error{"migrate": migrate, "serve": serve, "work": work}
	if len(os.Args) != 2 || commands[os.Args[1]] == nil {
		log.Fatal("usage: shop migrate|serve|work")
	}
	db, err := gorm.Open(postgres.Open(os.Getenv("DATABASE_URL")), &gorm.Config{})
	if err != nil {
		log.Fatal(err)
	}
	if err := commands[os.Args[1]](db); err != nil {
		log.Fatal(err)
	}
}
