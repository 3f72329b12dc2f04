// SPDX-License-Identifier: Apache-2.0

// kube imitates the storage traffic of a Kubernetes API server with the client that it uses, and prints a JSON object.
// A search for the capacity first prints one for each rate that it tries.
//
// Latencies count from the time at which a request was due, so a stall is not hidden by the requests that it prevents.
// A failed request or a missing event ends the load.
package main

import (
	"flag"
	"math"
	"runtime/debug"
	"time"

	"clusters/rig"
)

const (
	latencyMaxMillis = 100 // the bound that defines the capacity
	bisections       = 3   // after these, the capacity is known within 9%
)

var (
	podCount = flag.Int("pods", 10000, "pods; the other kinds grow with them")
	rate     = flag.Float64("rate", 300, "writes per second; with -capacity, the first rate")
	warm     = flag.Int("warm", 90, "seconds of the same load before those that are measured")
	seconds  = flag.Int("seconds", 60, "duration of each rate; a multiple of 60 has the right share of lists and compactions")
	capacity = flag.Bool("capacity", false, "search for the highest rate at which the p99 of writes, events and fresh reads is below 100 ms")
)

// searchCapacity doubles the rate until the latency is too high, or halves it until the latency is low enough. It then bisects.
func searchCapacity(l *load, warmUp time.Duration) map[string]float64 {
	good, bad := 0.0, math.Inf(1)
	try := func(rate float64) {
		figures := l.run(rate, warmUp)
		warmUp = 0
		worst := max(figures["write p99 ms"], figures["event p99 ms"], figures["fresh read p99 ms"])
		figures["rate"], figures["worst p99 ms"] = rate, worst
		rig.Report(figures)
		if worst < latencyMaxMillis {
			good = rate
		} else {
			bad = rate
		}
	}
	try(*rate)
	for math.IsInf(bad, 1) {
		try(2 * good)
	}
	for good == 0 && bad > 1 {
		try(bad / 2)
	}
	for i := 0; i < bisections && good > 0; i++ {
		try(math.Round(math.Sqrt(good * bad)))
	}
	return map[string]float64{"capacity writes/s": good}
}

func main() {
	flag.Parse()
	debug.SetGCPercent(400) // The load shares the processors with the members.
	l, warmUp := createLoad(), time.Duration(*warm)*time.Second
	if *capacity {
		rig.Report(searchCapacity(l, warmUp))
	} else {
		rig.Report(l.run(*rate, warmUp))
	}
}
