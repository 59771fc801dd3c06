// cart_redis.go - adds its argument to a cart that is a Redis set.
//
//	go run cart_redis.go milk
package main

import (
	"fmt"
	"log"
	"os"

	"github.com/gomodule/redigo/redis"
)

func main() {
	store, err := redis.Dial("tcp", "127.0.0.1:6379")
	if err != nil {
		log.Fatal(err)
	}
	defer store.Close()
	if _, err := store.Do("SADD", "cart", os.Args[1]); err != nil {
		log.Fatal(err)
	}
	items, err := redis.Strings(store.Do("SMEMBERS", "cart"))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(items)
}
