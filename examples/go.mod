module example.com/node

go 1.27.0
