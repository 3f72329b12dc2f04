// SPDX-License-Identifier: Apache-2.0

// Recipes is the Go client's side of benchmarks/compare-recipes, and mirrors RecipeLoads and GoNeighbour.
// With the arguments URL RECIPE NAME CONTENDERS MILLISECONDS, it prints the operations per second.
// With URL together, it uses the recipes at the same time as Java clients.
package main

import (
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"clusters/rig"

	v3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	recipe "go.etcd.io/etcd/client/v3/experimental/recipes"
	"go.uber.org/zap"
)

var (
	ctx    = context.Background()
	client *v3.Client
)

func main() {
	client = rig.Must(v3.New(v3.Config{Endpoints: os.Args[1:2], Logger: zap.NewNop()}))
	if os.Args[2] == "together" {
		together()
		return
	}
	name, contenders := os.Args[3], rig.Must(strconv.Atoi(os.Args[4]))
	span := time.Duration(rig.Must(strconv.Atoi(os.Args[5]))) * time.Millisecond
	if os.Args[2] == "barrier" {
		fmt.Println(passes(name, contenders, span))
	} else {
		fmt.Println(repeat(os.Args[2], name, contenders, span))
	}
}

// repeat ends the process's work by revoking the sessions, because some contenders would wait for long.
func repeat(kind, name string, contenders int, span time.Duration) float64 {
	var done atomic.Int64
	var isOver atomic.Bool
	for range contenders {
		session := rig.Must(concurrency.NewSession(client))
		defer session.Close()
		go func() {
			for !isOver.Load() {
				if err := operate(kind, name, session); err != nil && !isOver.Load() {
					log.Fatal(err)
				}
				done.Add(1)
			}
		}()
	}
	for done.Load() <= int64(contenders/2) { // The contenders' first arrival is not measured.
		time.Sleep(span / 2)
	}
	before := done.Load()
	time.Sleep(span)
	isOver.Store(true)
	return float64(done.Load()-before) / span.Seconds()
}

func operate(kind, name string, session *concurrency.Session) error {
	switch kind {
	case "election":
		return lead(session, name, func() {})
	case "queue":
		queue := recipe.NewQueue(client, name)
		if err := queue.Enqueue("item"); err != nil {
			return err
		}
		_, err := queue.Dequeue()
		return err
	case "read-write lock":
		return lock(session, name, rand.N(4) == 0, func() {})
	case "counter":
		return add(name)
	case "transaction":
		return add(fmt.Sprint(name, "/", rand.N(100)), fmt.Sprint(name, "/", rand.N(100)))
	}
	return fmt.Errorf("there is no recipe %q", kind)
}

func lead(session *concurrency.Session, name string, work func()) error {
	election := concurrency.NewElection(session, name)
	if err := election.Campaign(ctx, "go"); err != nil {
		return err
	}
	work()
	return election.Resign(ctx)
}

func lock(session *concurrency.Session, name string, isWriter bool, work func()) error {
	mutex := recipe.NewRWMutex(session, name)
	acquire := mutex.RLock
	if isWriter {
		acquire = mutex.Lock
	}
	if err := acquire(); err != nil {
		return err
	}
	work()
	return mutex.Unlock()
}

func add(keys ...string) error {
	_, err := concurrency.NewSTM(client, func(stm concurrency.STM) error {
		for _, key := range keys {
			stm.Put(key, strconv.Itoa(number(stm.Get(key))+1))
		}
		return nil
	})
	return err
}

func number(text string) int {
	if text == "" {
		return 0
	}
	return rig.Must(strconv.Atoi(text))
}

func passes(name string, waiters int, span time.Duration) float64 {
	const rounds = 5
	barrier := recipe.NewBarrier(client, name)
	var elapsed time.Duration
	for range rounds {
		rig.Must(0, barrier.Hold())
		var all sync.WaitGroup
		for range waiters {
			all.Go(func() { rig.Must(0, barrier.Wait()) })
		}
		time.Sleep(span / rounds)
		start := time.Now()
		rig.Must(0, barrier.Release())
		all.Wait()
		elapsed += time.Since(start)
	}
	return float64(rounds*waiters) / elapsed.Seconds()
}

func together() {
	end := recipe.NewBarrier(client, "together/end")
	rig.Must(0, end.Hold())
	fmt.Println("ready")
	rig.Must(0, recipe.NewBarrier(client, "together/start").Wait())
	var all sync.WaitGroup
	for range 4 {
		session := rig.Must(concurrency.NewSession(client))
		all.Go(func() {
			for range 25 {
				rig.Must(0, lead(session, "together/election", func() { increment("together/led") }))
				rig.Must(0, lock(session, "together/lock", true, func() { increment("together/written") }))
				rig.Must(0, lock(session, "together/lock", false, func() {
					if first := read("together/written"); read("together/written") != first {
						log.Fatal("a writer ran during a read lock")
					}
				}))
				rig.Must(0, add("together/counter"))
				rig.Must(0, recipe.NewQueue(client, "together/queue").Enqueue("go"))
			}
		})
	}
	all.Wait()
	rig.Must(0, end.Release())
}

// increment loses updates unless a recipe excludes all other writers.
func increment(key string) { rig.Must(client.Put(ctx, key, strconv.Itoa(read(key)+1))) }

func read(key string) int {
	for _, kv := range rig.Must(client.Get(ctx, key)).Kvs {
		return number(string(kv.Value))
	}
	return 0
}
