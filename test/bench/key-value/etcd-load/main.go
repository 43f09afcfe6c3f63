// A closed-loop load generator for etcd, built on its Go client. It prints its results as one line of JSON. It has the
// same keys, values and results as load-generators.ts.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"math/rand"
	"os"
	"sort"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	valueBytes = 256
	keys       = 10000
	leaderMax  = 20 * time.Second
	askAgain   = 50 * time.Millisecond

	leaderChanged = 3 // as in leader.ts
)

func main() {
	servers := flag.String("servers", "", "addresses of all servers, separated by commas")
	operation := flag.String("operation", "put", "put, get or fill")
	connections := flag.Int("connections", 64, "")
	inFlight := flag.Int("in-flight", 1, "requests in flight on each connection")
	seconds := flag.Float64("seconds", 4, "length of the measurement, after the ramp")
	ramp := flag.Duration("ramp", 500*time.Millisecond, "how long the load runs before the measurement")
	flag.Parse()
	if *servers == "" { // no default, because it could be the address of a real server
		fail(errors.New("--servers is missing"))
	}

	all := strings.Split(*servers, ",")
	leader := leaderAmong(all)
	clients := make([]*clientv3.Client, *connections)
	for i := range clients {
		clients[i] = connect(leader)
	}
	if *operation == "fill" {
		fill(clients, *inFlight)
		fmt.Println("{}")
		return
	}
	start := time.Now().Add(*ramp)
	end := start.Add(time.Duration(*seconds * float64(time.Second)))
	cores := make(chan float64)
	go func() {
		time.Sleep(time.Until(start))
		before := processorTime()
		time.Sleep(time.Until(end))
		cores <- (processorTime() - before).Seconds() / *seconds
	}()
	took := make([][]float64, *connections**inFlight)
	var group sync.WaitGroup
	for i := range took {
		group.Add(1)
		go func(i int) {
			defer group.Done()
			took[i] = call(clients[i%len(clients)], *operation, start, end, int64(i))
		}(i)
	}
	group.Wait()
	if leaderAmong(all) != leader {
		fmt.Fprintf(os.Stderr, "%s is no longer the leader\n", leader)
		os.Exit(leaderChanged)
	}
	report(took, *seconds, <-cores, leader)
}

// Sends one request at a time, and returns the latency in milliseconds of each that completed between start and end.
func call(client *clientv3.Client, operation string, start, end time.Time, seed int64) []float64 {
	random := rand.New(rand.NewSource(seed))
	value := strings.Repeat("x", valueBytes)
	took := []float64{}
	for {
		asked := time.Now()
		if !asked.Before(end) {
			return took
		}
		key := keyOf(random.Intn(keys))
		if operation == "get" { // linearizable by default
			response, err := client.Get(context.Background(), key)
			if err == nil && (len(response.Kvs) != 1 || len(response.Kvs[0].Value) != valueBytes) {
				err = fmt.Errorf("%s has no value of %d bytes", key, valueBytes)
			}
			fail(err)
		} else {
			_, err := client.Put(context.Background(), key, value)
			fail(err)
		}
		if now := time.Now(); !now.Before(start) && now.Before(end) {
			took = append(took, float64(now.Sub(asked).Microseconds())/1000)
		}
	}
}

// Puts each key once.
func fill(clients []*clientv3.Client, inFlight int) {
	numbers := make(chan int)
	var group sync.WaitGroup
	for i := 0; i < len(clients)*inFlight; i++ {
		group.Add(1)
		go func(client *clientv3.Client) {
			defer group.Done()
			for number := range numbers {
				_, err := client.Put(context.Background(), keyOf(number), strings.Repeat("x", valueBytes))
				fail(err)
			}
		}(clients[i%len(clients)])
	}
	for number := 0; number < keys; number++ {
		numbers <- number
	}
	close(numbers)
	group.Wait()
}

func keyOf(number int) string {
	return fmt.Sprintf("k%06d", number)
}

func connect(server string) *clientv3.Client {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{server}})
	fail(err)
	return client
}

// Waits until all servers respond and one of them is the leader.
func leaderAmong(servers []string) string {
	client := connect(servers[0])
	defer client.Close()
	for end := time.Now().Add(leaderMax); time.Now().Before(end); time.Sleep(askAgain) {
		leader, answers := "", 0
		for _, server := range servers {
			within, cancel := context.WithTimeout(context.Background(), time.Second)
			status, err := client.Status(within, server)
			cancel()
			if err != nil {
				continue
			}
			answers++
			if status.Leader == status.Header.MemberId {
				leader = server
			}
		}
		if leader != "" && answers == len(servers) {
			return leader
		}
	}
	fail(fmt.Errorf("%s: a server is unreachable or there is no leader after %s", strings.Join(servers, ", "), leaderMax))
	return ""
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	fail(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

func report(took [][]float64, seconds, cores float64, leader string) {
	all := []float64{}
	for _, each := range took {
		all = append(all, each...)
	}
	if len(all) == 0 {
		fail(fmt.Errorf("%s completed no requests", leader))
	}
	sort.Float64s(all)
	fail(json.NewEncoder(os.Stdout).Encode(map[string]any{
		"perSecond":   float64(len(all)) / seconds,
		"p50Ms":       all[len(all)/2],
		"p99Ms":       all[len(all)*99/100],
		"clientCores": cores,
		"leader":      leader,
	}))
}

// Ends the program if there is an error.
func fail(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}
