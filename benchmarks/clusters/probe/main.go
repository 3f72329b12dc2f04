// SPDX-License-Identifier: Apache-2.0

// probe is one client of a cluster, configured as kube-apiserver configures etcd's Go client.
// It prints "ready", sends requests on a fixed schedule until its input closes, and prints what it suffered as JSON.
//
// A stream stays with the member that it first reached, so the probe places a watch and some sessions on each member.
package main

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand"
	"os"
	"regexp"
	"slices"
	"sync"
	"time"

	v3 "go.etcd.io/etcd/client/v3"

	"clusters/rig"
)

const (
	slow           = 0.5 // seconds
	requestTimeout = 30 * time.Second
	longestRun     = 5 * time.Minute
)

var (
	rate     = flag.Int("rate", 20, "writes per second, and as many reads")
	size     = flag.Int("value", 2048, "bytes in a value")
	ttl      = flag.Int64("ttl", 5, "seconds of a session's lease")
	sessions = flag.Int("sessions", 4, "on each member")

	began  = time.Now()
	prefix = fmt.Sprintf("/outages/%d/", began.UnixNano())
	ctx    = context.Background()
	client *v3.Client

	mu       sync.Mutex // guards what follows, and the fields of each member
	requests []request
	acked    = map[string]float64{} // when each key was acknowledged
	newest   int64                  // the highest acknowledged revision
	wrong    int                    // stale reads, and writes that were executed twice
)

type request struct {
	write     bool
	due, done float64
	err       error
}

// member describes the streams that began on one member.
type member struct {
	id         uint64
	seen       map[string]float64
	WatchDelay float64 `json:"watch_delay"` // from a write's acknowledgement to its event
	WatchEnds  int     `json:"watch_ends"`  // after each, an API server lists anew
	LeasesLost int     `json:"leases_lost"`
}

func now() float64    { return time.Since(began).Seconds() }
func locked(f func()) { mu.Lock(); defer mu.Unlock(); f() }

// watch opens streams until one reaches the member, and follows it. After an error it resumes on any member.
func (m *member) watch() {
	for ; ; time.Sleep(5 * time.Millisecond) {
		watcher, led := v3.NewWatcher(client), v3.WithRequireLeader(ctx)
		events := watcher.Watch(led, prefix, v3.WithPrefix(), v3.WithCreatedNotify())
		created := <-events
		if created.Header.GetMemberId() != m.id {
			watcher.Close()
			continue
		}
		go func() {
			for revision := created.Header.Revision; ; time.Sleep(100 * time.Millisecond) {
				for response := range events {
					for _, event := range response.Events {
						revision = event.Kv.ModRevision
						locked(func() { m.seen[string(event.Kv.Key)] = now() })
					}
				}
				locked(func() { m.WatchEnds++ })
				events = watcher.Watch(led, prefix, v3.WithPrefix(), v3.WithRev(revision+1))
			}
		}()
		return
	}
}

// session keeps a lease alive as concurrency.Session does, on a stream that begins on the member.
func (m *member) session() {
	lease := rig.Must(client.Grant(ctx, *ttl))
	for ; ; time.Sleep(5 * time.Millisecond) {
		lessor := v3.NewLease(client)
		renewals := rig.Must(lessor.KeepAlive(ctx, lease.ID))
		if first := <-renewals; first == nil {
			log.Fatal("a lease expired before the fault")
		} else if first.MemberId != m.id {
			lessor.Close()
			continue
		}
		go func() {
			for range renewals {
			}
			locked(func() { m.LeasesLost++ })
		}()
		return
	}
}

func write(ctx context.Context, key string) error {
	value := make([]byte, *size)
	rand.Read(value)
	response, err := client.Txn(ctx).If(v3.Compare(v3.ModRevision(key), "=", 0)).Then(v3.OpPut(key, string(value))).Commit()
	if err == nil {
		locked(func() {
			acked[key], newest = now(), max(newest, response.Header.Revision)
			if !response.Succeeded {
				wrong++
			}
		})
	}
	return err
}

func read(ctx context.Context) error {
	var least int64
	locked(func() { least = newest })
	response, err := client.Get(ctx, prefix+"0")
	if err == nil && response.Header.Revision < least {
		locked(func() { wrong++ })
	}
	return err
}

// load sends requests until the input closes, and waits for them. It returns how late it was itself, at worst.
func load() (from, until, late float64) {
	running, stop := context.WithCancel(ctx)
	go func() { io.Copy(io.Discard, os.Stdin); stop() }()
	var pending sync.WaitGroup
	defer pending.Wait()
	from = now()
	for i := 0; running.Err() == nil; i++ {
		// The order of each pair is random, or the round robin over two members would send all writes to one.
		for half, kind := range rand.Perm(2) {
			r := request{write: kind == 0, due: from + float64(2*i+half)/float64(2**rate)}
			time.Sleep(time.Duration((r.due - now()) * 1e9))
			late = max(late, now()-r.due)
			pending.Go(func() {
				limited, cancel := context.WithTimeout(ctx, requestTimeout)
				defer cancel()
				if r.write {
					r.err = write(limited, fmt.Sprint(prefix, i))
				} else {
					r.err = read(limited)
				}
				r.done = now()
				locked(func() { requests = append(requests, r) })
			})
		}
	}
	return from, now(), late
}

// unseen counts the events of acknowledged writes that a watch has not delivered.
func unseen(members []*member) (count int) {
	mu.Lock()
	defer mu.Unlock()
	for _, m := range members {
		for key, at := range acked {
			seen, ok := m.seen[key]
			if !ok {
				seen = now()
				count++
			}
			m.WatchDelay = max(m.WatchDelay, seen-at)
		}
	}
	return count
}

// lost counts the acknowledged writes that the store lacks.
func lost() int {
	count := len(acked)
	for _, kv := range rig.Must(client.Get(ctx, prefix, v3.WithPrefix(), v3.WithKeysOnly())).Kvs {
		if _, ok := acked[string(kv.Key)]; ok {
			count--
		}
	}
	return count
}

func summary(from, until float64) map[string]any {
	address := regexp.MustCompile(`[0-9.]+:[0-9]+`)
	failures, hurt := map[string]int{}, make([]int, int(until-from)+1)
	successes, failed, slowly, longest, gap := []float64{from, until}, 0, 0, 0.0, 0.0
	for _, r := range requests {
		longest = max(longest, r.done-r.due)
		if r.err != nil {
			failed++
			failures[map[bool]string{true: "write: ", false: "read: "}[r.write]+address.ReplaceAllString(r.err.Error(), "_")]++
		} else if r.done-r.due > slow {
			slowly++
		}
		if r.err != nil || r.done-r.due > slow {
			hurt[int(r.due-from)]++
		}
		if r.err == nil && r.write && r.done < until {
			successes = append(successes, r.done)
		}
	}
	slices.Sort(successes)
	for i := 1; i < len(successes); i++ {
		gap = max(gap, successes[i]-successes[i-1])
	}
	return map[string]any{"requests": len(requests), "gap": gap, "failed": failed, "slow": slowly, "longest": longest,
		"errors": failures, "hurt_each_second": hurt, "wrong": wrong}
}

func main() {
	flag.Parse()
	time.AfterFunc(longestRun, func() { log.Fatal("the run took too long") })
	client = rig.Connect()
	var members []*member
	for _, endpoint := range client.Endpoints() {
		m := &member{id: rig.Must(client.Status(ctx, endpoint)).Header.MemberId, seen: map[string]float64{}}
		m.watch()
		members = append(members, m)
	}
	for range *sessions { // Spread over the two seconds between the renewals of a 5 s lease.
		next := time.After(2 * time.Second / time.Duration(*sessions))
		for _, m := range members {
			m.session()
		}
		<-next
	}
	fmt.Println("ready")
	from, until, late := load()
	for limit := now() + 45; unseen(members) > 0 && now() < limit; {
		time.Sleep(50 * time.Millisecond)
	}
	result := summary(from, until)
	result["late"], result["lost"], result["unseen"], result["members"] = late, lost(), unseen(members), members
	locked(func() { json.NewEncoder(os.Stdout).Encode(result) })
}
