// The load of a comparison, sent with etcd's own client library. go-client.ts builds and drives it.
// It reads a setup from stdin, and then the length of each period in milliseconds. After each period it
// prints one line of JSON, and stays connected without sending. Any error ends it with exit code 1.
package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"log"
	"os"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

var setup struct {
	Endpoint, Ca, Cert, Key string
	Operation               string // put, read, txn or list
	Clients, Connections    int
	PerSecond               float64 // of all clients together; 0 means no limit
	Prefix                  string
	Keys                    []string // all keys under the prefix, in order; they exist already
	Revisions               []int64  // for txn: the mod_revision of each key
	ValueBytes, PageKeys    int
	Watchers                int
}

var background = context.Background()

// The events that the watchers have yet to receive.
var missingEvents int64

// The library waits for a dead server without a limit. A deadline on each request would add to the load.
const patience = 2 * time.Minute

var watchdog = time.AfterFunc(patience, func() {
	log.Fatalf("Responses or watch events are missing after %v.", patience)
})

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func connect() *clientv3.Client {
	pair, err := tls.X509KeyPair([]byte(setup.Cert), []byte(setup.Key))
	check(err)
	config := &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM([]byte(setup.Ca))
	connection, err := clientv3.New(clientv3.Config{Endpoints: []string{setup.Endpoint}, TLS: config})
	check(err)
	return connection
}

// watch counts the events of the prefix. They must come in order and without a gap.
func watch(connection *clientv3.Client) {
	options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithCreatedNotify()}
	wantsPrevious := setup.Operation == "txn"
	if wantsPrevious {
		options = append(options, clientv3.WithPrevKV())
	}
	responses := connection.Watch(background, setup.Prefix, options...)
	created := <-responses
	check(created.Err())
	go func() {
		revision := created.Header.Revision
		for response := range responses {
			check(response.Err())
			for _, event := range response.Events {
				if revision++; event.Kv.ModRevision != revision || wantsPrevious && event.PrevKv == nil {
					log.Fatalf("The event of revision %d is missing or incomplete.", revision)
				}
			}
			atomic.AddInt64(&missingEvents, -int64(len(response.Events)))
		}
	}()
}

// newClient returns a function that sends the client's next request, and checks the response.
func newClient(connection *clientv3.Client, client int) func() {
	value := strings.Repeat("x", setup.ValueBytes)
	// Each client has keys of its own, so that no comparison of a transaction fails.
	first, step := client%len(setup.Keys), setup.Clients
	if setup.Operation == "list" {
		first, step = 0, setup.PageKeys
	}
	at, listRevision := first, int64(0)
	return func() {
		key := setup.Keys[at]
		switch setup.Operation {
		case "put":
			_, err := connection.Put(background, key, value)
			check(err)
		case "read":
			response, err := connection.Get(background, key)
			check(err)
			if len(response.Kvs) != 1 {
				log.Fatalf("The key %s is missing.", key)
			}
		case "txn":
			response, err := connection.Txn(background).
				If(clientv3.Compare(clientv3.ModRevision(key), "=", setup.Revisions[at])).
				Then(clientv3.OpPut(key, value)).Else(clientv3.OpGet(key)).Commit()
			check(err)
			if !response.Succeeded {
				log.Fatalf("The revision of %s has changed.", key)
			}
			setup.Revisions[at] = response.Header.Revision
		case "list":
			page, err := connection.Get(background, key, clientv3.WithRev(listRevision),
				clientv3.WithRange(clientv3.GetPrefixRangeEnd(setup.Prefix)), clientv3.WithLimit(int64(step)))
			check(err)
			if len(page.Kvs) != step {
				log.Fatalf("A page has %d of %d keys.", len(page.Kvs), step)
			}
			// All pages but the first name the revision of the list.
			if !page.More {
				listRevision = 0
			} else if listRevision == 0 {
				listRevision = page.Header.Revision
			}
		}
		if at += step; at >= len(setup.Keys) {
			at = first
		}
	}
}

// run follows runLoad in load.ts. It returns when every response and every watch event has arrived.
func run(clients []func(), duration time.Duration) map[string]float64 {
	watchdog.Reset(duration + patience)
	var spacing time.Duration
	if setup.PerSecond > 0 {
		spacing = time.Duration(float64(time.Second) / setup.PerSecond)
	}
	var running sync.WaitGroup
	var results sync.Mutex
	var latencies []float64
	requests := 0
	start := time.Now()
	end := start.Add(duration)
	for client, send := range clients {
		running.Add(1)
		go func(due time.Time, send func()) {
			defer running.Done()
			for ; due.Before(end) && time.Now().Before(end); due = due.Add(spacing * time.Duration(len(clients))) {
				time.Sleep(time.Until(due))
				sent := time.Now()
				send()
				received := time.Now()
				results.Lock()
				requests++
				if received.Before(end) {
					latencies = append(latencies, received.Sub(sent).Seconds()*1000)
				}
				results.Unlock()
			}
		}(start.Add(spacing*time.Duration(client)), send)
	}
	running.Wait()
	lastResponse := time.Now()
	atomic.AddInt64(&missingEvents, int64(requests*setup.Watchers))
	for atomic.LoadInt64(&missingEvents) > 0 {
		time.Sleep(time.Millisecond)
	}
	figures := map[string]float64{
		"requests": float64(requests), "inTime": float64(len(latencies)),
		"lagMs": time.Since(lastResponse).Seconds() * 1000, "p50Ms": 0, "p99Ms": 0,
	}
	if sort.Float64s(latencies); len(latencies) > 0 {
		figures["p50Ms"], figures["p99Ms"] = latencies[len(latencies)/2], latencies[len(latencies)*99/100]
	}
	return figures
}

func main() {
	input := json.NewDecoder(os.Stdin)
	check(input.Decode(&setup))
	connections := make([]*clientv3.Client, setup.Connections)
	for at := range connections {
		connections[at] = connect()
		// The library connects in the background. A slow TLS handshake must not reach into a period.
		_, err := connections[at].Get(background, setup.Prefix)
		check(err)
	}
	for watcher := 0; watcher < setup.Watchers; watcher++ {
		watch(connections[watcher%len(connections)])
	}
	clients := make([]func(), setup.Clients)
	for client := range clients {
		clients[client] = newClient(connections[client%len(connections)], client)
	}
	for {
		var milliseconds time.Duration
		err := input.Decode(&milliseconds)
		if err == io.EOF {
			return
		}
		check(err)
		check(json.NewEncoder(os.Stdout).Encode(run(clients, milliseconds*time.Millisecond)))
	}
}
