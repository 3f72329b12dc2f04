// SPDX-License-Identifier: Apache-2.0

package main

import (
	"log"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"clusters/rig"
)

const (
	inFlightMax        = 200
	getInterval        = 50 * time.Millisecond
	freshReadInterval  = 100 * time.Millisecond
	listInterval       = 15 * time.Second
	compactionInterval = 20 * time.Second
)

// A load has the objects and their watches. It can run several times, at different rates.
type load struct {
	resources []*resource
	events    atomic.Pointer[latencies] // of the current run
}

func createLoad() *load {
	l := &load{}
	for _, s := range shapes {
		l.resources = append(l.resources, createResource(s))
	}
	for _, r := range l.resources {
		r.watch(func(due time.Time) { l.events.Load().add(due) })
	}
	return l
}

func (l *load) updateRandomObject(due time.Time) {
	draw := rand.IntN(1000)
	for _, r := range l.resources {
		if draw -= r.writesPerMille; draw < 0 {
			r.write(rand.IntN(len(r.objects)), due)
			return
		}
	}
}

// run returns the figures of one rate, once all its requests are answered and all its events have arrived.
func (l *load) run(rate float64, warmUp time.Duration) map[string]float64 {
	pods := l.resources[0]
	p := period{warmUp: time.Now()}
	p.begin = p.warmUp.Add(warmUp)
	p.end = p.begin.Add(time.Duration(*seconds) * time.Second)
	events := &latencies{since: p.begin}
	l.events.Store(events)

	var writes, freshReads, lists *latencies
	var group sync.WaitGroup
	group.Go(func() { writes = p.every(time.Duration(float64(time.Second)/rate), inFlightMax, l.updateRandomObject) })
	group.Go(func() { freshReads = p.every(freshReadInterval, inFlightMax, func(time.Time) { pods.readFresh() }) })
	group.Go(func() { lists = p.every(listInterval, 1, func(time.Time) { pods.list() }) })
	group.Go(func() { p.every(getInterval, 1, func(time.Time) { pods.get() }) })
	group.Go(func() { p.every(compactionInterval, 1, func(time.Time) { pods.compact() }) })
	time.Sleep(time.Until(p.begin))
	cpuBefore := rig.CPUSeconds()
	group.Wait()
	cpu, elapsed := rig.CPUSeconds()-cpuBefore, time.Since(p.begin)

	for limit := time.Now().Add(time.Minute); events.count() != writes.count(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(limit) {
			log.Fatalf("%d writes have caused %d events", writes.count(), events.count())
		}
	}
	return map[string]float64{
		"writes/s": float64(writes.count()) / elapsed.Seconds(), "cpu ms/write": 1000 * cpu / float64(writes.count()),
		"write p50 ms": writes.percentile(50), "write p99 ms": writes.percentile(99), "event p99 ms": events.percentile(99),
		"fresh read p99 ms": freshReads.percentile(99), "list p50 ms": lists.percentile(50),
	}
}
