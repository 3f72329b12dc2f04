// SPDX-License-Identifier: Apache-2.0

// kube imitates the storage traffic of a Kubernetes API server with the client that it uses, and prints a JSON object.
// A search for the capacity first prints one for each rate that it tries.
//
// Latencies count from the time at which a request was due, so a stall is not hidden by the requests that it prevents.
// A failed request or a missing event ends the load.
package main

import (
	"flag"
	"fmt"
	"math"
	"runtime/debug"
	"time"

	"clusters/rig"
)

const (
	latencyMaxMillis = 100 // the bound that defines the capacity
	bisections       = 3   // after these, the capacity is known within 9 to 16%
	rateMin          = 50
)

// A search begins with these rates, and reports their costs. An overload would leave work for the next one, so they rise.
var firstRates = []float64{300, 1000}

var (
	podCount = flag.Int("pods", 10000, "pods; the other kinds grow with them")
	rate     = flag.Float64("rate", 300, "writes per second, without -capacity")
	warm     = flag.Int("warm", 90, "seconds of the same load before those that are measured")
	seconds  = flag.Int("seconds", 60, "duration of each rate; a multiple of 60 has the right share of lists and compactions")
	capacity = flag.Bool("capacity", false, "search for the highest rate at which the p99 of writes, events and fresh reads is below 100 ms")
)

// A search knows the rates at which the latency has been low enough, and the lowest at which it has not.
type search struct {
	passed []float64
	bad    float64
}

// good returns the highest rate that has passed and is below all that have failed, or 0.
func (s *search) good() (best float64) {
	for _, rate := range s.passed {
		if rate < s.bad {
			best = max(best, rate)
		}
	}
	return best
}

// searchCapacity tries the given rates. It doubles or halves them until it has a good and a bad one, and then bisects.
func searchCapacity(l *load, rates []float64, warmUp time.Duration) map[string]float64 {
	s, result := search{bad: math.Inf(1)}, map[string]float64{}
	try := func(rate float64) map[string]float64 {
		figures := l.run(rate, warmUp)
		warmUp = 0
		worst := max(figures["write p99 ms"], figures["event p99 ms"], figures["fresh read p99 ms"])
		figures["rate"], figures["worst p99 ms"] = rate, worst
		rig.Report(figures)
		if worst < latencyMaxMillis {
			s.passed = append(s.passed, rate)
		} else {
			s.bad = min(s.bad, rate)
		}
		return figures
	}
	for _, rate := range rates {
		figures := try(rate)
		for _, name := range []string{"write p99 ms", "list p50 ms", "cpu ms/write", "memory peak MB"} {
			result[fmt.Sprint(rate, "/s: ", name)] = figures[name]
		}
	}
	for math.IsInf(s.bad, 1) {
		try(2 * s.good())
	}
	for s.good() == 0 && s.bad > rateMin {
		try(s.bad / 2)
	}
	for i := 0; i < bisections && s.good() > 0; i++ {
		try(math.Round(math.Sqrt(s.good() * s.bad)))
	}
	result["capacity writes/s"] = s.good()
	return result
}

func main() {
	flag.Parse()
	debug.SetGCPercent(400) // The load shares the processors with the members.
	l, warmUp := createLoad(), time.Duration(*warm)*time.Second
	if *capacity {
		rig.Report(searchCapacity(l, firstRates, warmUp))
	} else {
		rig.Report(l.run(*rate, warmUp))
	}
}
