// cart_http.go - adds its argument to a cart over HTTP, and unites siblings.
//
//	go run cart_http.go milk
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sort"
	"strings"
	"time"
)

var client = http.Client{Timeout: time.Minute}

func send(method, tag, value string) (*http.Response, []byte) {
	request, err := http.NewRequest(method, "http://127.0.0.1:7190/keys/cart",
		strings.NewReader(value))
	check(err)
	if tag != "" {
		request.Header.Set("If-Match", tag) // replaces only what was read
	} else if method == "PUT" {
		request.Header.Set("If-None-Match", "*")
	}
	reply, err := client.Do(request)
	check(err)
	defer reply.Body.Close()
	body, err := io.ReadAll(reply.Body)
	check(err)
	if reply.StatusCode > 300 && reply.StatusCode != 404 {
		log.Fatalf("%s: %s", reply.Status, body)
	}
	return reply, body
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	var carts struct{ Values []string }
	read, body := send("GET", "", "")
	if read.StatusCode == 300 {
		check(json.Unmarshal(body, &carts))
	} else if read.StatusCode == 200 {
		carts.Values = []string{string(body)}
	}
	items, seen := []string{}, map[string]bool{}
	for _, cart := range append(carts.Values, os.Args[1]) {
		for _, item := range strings.Split(cart, "\n") {
			if !seen[item] {
				items, seen[item] = append(items, item), true
			}
		}
	}
	sort.Strings(items)
	send("PUT", read.Header.Get("ETag"), strings.Join(items, "\n"))
	fmt.Println(items)
}
