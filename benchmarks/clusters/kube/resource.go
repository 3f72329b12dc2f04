// SPDX-License-Identifier: Apache-2.0

package main

import (
	"bytes"
	"context"
	cryptorand "crypto/rand"
	"encoding/binary"
	"fmt"
	"log"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	v3 "go.etcd.io/etcd/client/v3"

	"clusters/rig"
)

// A shape has the sizes of a kind of object. They are assumptions, not a recorded trace.
type shape struct {
	name                          string
	podsPerObject, writesPerMille int
	bytesMin, bytesMax            int
	randomPercent                 int // the share of a value that does not compress
}

var shapes = []shape{
	{"pods", 1, 400, 3000, 9000, 40},
	{"leases", 20, 400, 400, 600, 40},
	{"events", 1, 198, 500, 1200, 40},
	{"secrets", 200, 2, 20_000, 400_000, 100},
}

const progressInterval = 100 * time.Millisecond // as in the API server

var (
	ctx      = context.Background()
	watchCtx = v3.WithRequireLeader(ctx) // it also selects the stream whose progress is requested
)

// A resource is a kind of object. As in the API server, it has its own client, which spreads requests over all members.
type resource struct {
	shape
	client         *v3.Client
	prefix         string
	objects        []object
	nextCompaction int64
	watched        atomic.Pointer[progress]
}

// A progress is the revision that a watch has reached. Its channel is closed when the watch goes on.
type progress struct {
	revision int64
	outdated chan struct{}
}

// An object is locked during an update, so a conflict is a fault of the server.
type object struct {
	lock     sync.Mutex
	revision int64
}

func createResource(s shape) *resource {
	const inFlight = 32
	count := (*podCount + s.podsPerObject - 1) / s.podsPerObject
	r := &resource{shape: s, client: rig.Connect(), prefix: "/registry/" + s.name + "/", objects: make([]object, count)}
	concurrently(inFlight, func(first int) {
		for i := first; i < count; i += inFlight {
			r.write(i, time.Now())
		}
	})
	return r
}

func (r *resource) key(i int) string {
	return fmt.Sprintf("%sspace-%03d/deployment-5f6b8c4d97-%07d", r.prefix, i%200, i)
}

// value begins with the time at which its write was due.
func (r *resource) value(due time.Time) string {
	const compressible = `"f:metadata":{"f:labels":{".":{},"f:app":{}},"f:ownerReferences":{}},`
	length := r.bytesMin + rand.IntN(r.bytesMax-r.bytesMin)
	value := bytes.Repeat([]byte(compressible), length/len(compressible)+1)[:length]
	rig.Must(cryptorand.Read(value[:length*r.randomPercent/100]))
	binary.BigEndian.PutUint64(value, uint64(due.UnixNano()))
	return string(value)
}

// write creates or updates an object on the condition that it is unchanged.
func (r *resource) write(i int, due time.Time) {
	key, value, o := r.key(i), r.value(due), &r.objects[i]
	o.lock.Lock()
	defer o.lock.Unlock()
	withDeadline, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	unchanged := v3.Compare(v3.ModRevision(key), "=", o.revision)
	response := rig.Must(r.client.Txn(withDeadline).If(unchanged).Then(v3.OpPut(key, value)).Else(v3.OpGet(key)).Commit())
	if !response.Succeeded {
		log.Fatalf("the only writer of %s has a conflict", key)
	}
	o.revision = response.Header.Revision
}

// get reads a random object, and returns the store's revision.
func (r *resource) get() int64 {
	return rig.Must(r.client.Get(ctx, r.key(rand.IntN(len(r.objects))))).Header.Revision
}

// list reads all objects in pages of one revision.
func (r *resource) list() {
	options := []v3.OpOption{v3.WithRange(v3.GetPrefixRangeEnd(r.prefix)), v3.WithLimit(2000)}
	page := rig.Must(r.client.Get(ctx, r.prefix, options...))
	options = append(options, v3.WithRev(page.Header.Revision))
	count := len(page.Kvs)
	for page.More {
		page = rig.Must(r.client.Get(ctx, string(page.Kvs[len(page.Kvs)-1].Key)+"\x00", options...))
		count += len(page.Kvs)
	}
	if count != len(r.objects) {
		log.Fatalf("a list has %d of %d %s", count, len(r.objects), r.name)
	}
}

// compact removes the history up to the time of the previous call.
func (r *resource) compact() {
	if r.nextCompaction > 0 {
		rig.Must(r.client.Compact(ctx, r.nextCompaction))
	}
	r.nextCompaction = r.get()
}

// readFresh is a consistent read from the API server's cache: it waits until the watch has reached the store's revision.
func (r *resource) readFresh() {
	revision := rig.Must(r.client.Get(ctx, r.prefix, v3.WithLimit(1))).Header.Revision
	ask := time.After(0)
	for p := r.watched.Load(); p.revision < revision; p = r.watched.Load() {
		select {
		case <-p.outdated:
		case <-ask:
			rig.Must(0, r.client.RequestProgress(watchCtx))
			ask = time.After(progressInterval)
		}
	}
}

// watch reports, for each later write, when it was due.
func (r *resource) watch(arrived func(due time.Time)) {
	first := r.get()
	r.watched.Store(&progress{first, make(chan struct{})})
	responses := r.client.Watch(watchCtx, r.prefix, v3.WithPrefix(), v3.WithPrevKV(), v3.WithRev(first+1))
	go func() {
		for response := range responses {
			rig.Must(0, response.Err())
			reached := response.Header.Revision
			for _, event := range response.Events {
				arrived(time.Unix(0, int64(binary.BigEndian.Uint64(event.Kv.Value))))
				reached = event.Kv.ModRevision
			}
			close(r.watched.Swap(&progress{reached, make(chan struct{})}).outdated)
		}
	}()
}
