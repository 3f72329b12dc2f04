// SPDX-License-Identifier: Apache-2.0

// quiet measures a new server at the rates of a small installation, and prints one JSON object.
//
// Clients connect one after another, as the storages of a starting API server do. One of them then reads a key and
// updates it conditionally a few times a second, while another watches. At the end, nobody sends anything.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"slices"
	"strings"
	"time"

	v3 "go.etcd.io/etcd/client/v3"

	"clusters/rig"
)

var (
	settle  = flag.Duration("settle", 5*time.Second, "wait before the first client; its processor time counts for the start")
	clients = flag.Int("clients", 60, "clients that connect")
	rate    = flag.Int("rate", 5, "reads and writes per second")
	warm    = flag.Int("warm", 25, "seconds of the same load before those that are measured")
	seconds = flag.Int("seconds", 20, "duration of the load")
	idle    = flag.Duration("idle", 10*time.Second, "duration without load")
	ctx     = context.Background()
)

func cpuMs() float64               { return 1000 * rig.CPUSeconds() }
func msSince(t time.Time) float64  { return time.Since(t).Seconds() * 1000 }
func median(all []float64) float64 { slices.Sort(all); return all[len(all)/2] }

func main() {
	flag.Parse()
	time.Sleep(*settle)
	out := map[string]float64{"start cpu ms": cpuMs()}

	cpu, began := cpuMs(), time.Now()
	var all []*v3.Client
	for i := range *clients {
		all = append(all, rig.Connect())
		rig.Must(all[i].Get(ctx, "/quiet/", v3.WithPrefix(), v3.WithLimit(500)))
	}
	out["connect ms"] = msSince(began)
	time.Sleep(time.Second)
	out["connect cpu ms"] = cpuMs() - cpu

	events := all[1].Watch(ctx, "/quiet/", v3.WithPrefix(), v3.WithPrevKV(), v3.WithRev(1))
	var reads, writes []float64
	ticks := time.Tick(time.Second / time.Duration(2**rate))
	for i := range (*warm + *seconds) * *rate {
		if i == *warm**rate {
			reads, writes, cpu, began = nil, nil, cpuMs(), time.Now()
		}
		key, revision := fmt.Sprintf("/quiet/%d", i%10), int64(0)
		<-ticks
		t := time.Now()
		for _, kv := range rig.Must(all[0].Get(ctx, key)).Kvs {
			revision = kv.ModRevision
		}
		reads = append(reads, msSince(t))
		<-ticks
		t = time.Now()
		r := rig.Must(all[0].Txn(ctx).If(v3.Compare(v3.ModRevision(key), "=", revision)).Then(v3.OpPut(key, strings.Repeat("v", 600))).Else(v3.OpGet(key)).Commit())
		writes = append(writes, msSince(t))
		if e := <-events; !r.Succeeded || len(e.Events) != 1 || e.Events[0].Kv.ModRevision != r.Header.Revision {
			log.Fatalf("write %d failed, or its event is wrong", i)
		}
	}
	out["writes/s"] = float64(len(writes)) / time.Since(began).Seconds()
	out["load cpu ms/s"] = (cpuMs() - cpu) / time.Since(began).Seconds()
	out["read p50 ms"], out["write p50 ms"] = median(reads), median(writes)

	cpu = cpuMs()
	time.Sleep(*idle)
	out["idle cpu ms/s"] = (cpuMs() - cpu) / idle.Seconds()
	rig.Report(out)
}
