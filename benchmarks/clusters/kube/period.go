// SPDX-License-Identifier: Apache-2.0

package main

import (
	"log"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// A period is the time that is measured, after a warm-up.
type period struct{ warmUp, begin, end time.Time }

// every calls step at an interval, from the warm-up to the end. It returns the latencies within the period.
func (p period) every(interval time.Duration, inFlightMax int, step func(due time.Time)) *latencies {
	measured := &latencies{since: p.begin}
	var calls atomic.Int64
	concurrently(inFlightMax, func(int) {
		for {
			due := p.warmUp.Add(time.Duration(calls.Add(1)-1) * interval)
			if !due.Before(p.end) {
				return
			}
			time.Sleep(time.Until(due))
			step(due)
			measured.add(due)
		}
	})
	return measured
}

// latencies ignores the requests that were due before a given time.
type latencies struct {
	since  time.Time
	lock   sync.Mutex
	millis []float64
}

func (l *latencies) add(due time.Time) {
	l.lock.Lock()
	defer l.lock.Unlock()
	if due.UnixNano() >= l.since.UnixNano() {
		l.millis = append(l.millis, time.Since(due).Seconds()*1000)
	}
}

func (l *latencies) count() int {
	l.lock.Lock()
	defer l.lock.Unlock()
	return len(l.millis)
}

func (l *latencies) percentile(percent int) float64 {
	if l.count() == 0 {
		log.Fatal("a figure has no sample; raise -seconds")
	}
	slices.Sort(l.millis)
	return l.millis[len(l.millis)*percent/100]
}

func concurrently(n int, step func(int)) {
	var group sync.WaitGroup
	for i := range n {
		group.Go(func() { step(i) })
	}
	group.Wait()
}
