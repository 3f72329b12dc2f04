// SPDX-License-Identifier: Apache-2.0

// apiserver starts a real kube-apiserver (from PATH) on a store, uses it as kubelets and controllers do, and prints one JSON object.
//
// The API server takes most of the processors, so compare what the store costs, and what the API server itself measures of it.
package main

import (
	"crypto/rand"
	"crypto/tls"
	"flag"
	"fmt"
	"io"
	"log"
	mathrand "math/rand"
	"net"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"clusters/rig"
)

var (
	pods    = flag.Int("pods", 3000, "pods; there is a node's lease for every ten")
	rate    = flag.Int("rate", 50, "writes per second")
	seconds = flag.Int("seconds", 45, "duration")
	token   = rand.Text()
	client  = &http.Client{Timeout: time.Minute, Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	port    string
)

const podsPath, leasesPath = "/api/v1/namespaces/default/pods", "/apis/coordination.k8s.io/v1/namespaces/default/leases"

func try(method, path, body string) (string, bool) {
	request := rig.Must(http.NewRequest(method, "https://127.0.0.1:"+port+path, strings.NewReader(body)))
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Content-Type", map[string]string{"POST": "application/json", "PATCH": "application/merge-patch+json"}[method])
	response, err := client.Do(request)
	if err != nil {
		return err.Error(), false
	}
	defer response.Body.Close()
	content, err := io.ReadAll(response.Body)
	return string(content), err == nil && response.StatusCode < 300
}

func call(method, path, body string) string {
	content, ok := try(method, path, body)
	if !ok {
		log.Fatalln(method, path, content)
	}
	return content
}

// start returns once the API server is ready and serves pods from its cache.
func start(dir string) *exec.Cmd {
	key := *rig.TLS + "/all.key"
	server := exec.Command("kube-apiserver", "--etcd-servers", *rig.Endpoints, "--etcd-cafile", *rig.TLS+"/ca.pem", "--etcd-certfile", *rig.TLS+"/all.pem",
		"--etcd-keyfile", key, "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--secure-port", port,
		"--cert-dir", dir, "--token-auth-file", dir+"/tokens", "--service-account-key-file", key, "--service-account-signing-key-file", key,
		"--service-account-issuer=https://localhost", "--disable-admission-plugins=ServiceAccount")
	server.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	server.Stderr = rig.Must(os.Create(dir + "/log"))
	rig.Must(0, server.Start())
	limit := time.Now().Add(5 * time.Minute)
	for _, path := range []string{"/readyz", "/api/v1/namespaces/default", podsPath + "?resourceVersion=0&labelSelector=none"} {
		for _, ok := try("GET", path, ""); !ok; _, ok = try("GET", path, "") {
			if time.Sleep(100 * time.Millisecond); time.Now().After(limit) {
				log.Fatal("the API server is not ready: see ", dir)
			}
		}
	}
	return server
}

func pod(i int) string {
	var variables []string
	for v := range 25 {
		variables = append(variables, fmt.Sprintf(`{"name":"SERVICE_SETTING_%d","value":"%s"}`, v, rand.Text()))
	}
	return fmt.Sprintf(`{"metadata":{"name":"p%d","labels":{"app":"a%d"}},"spec":{"containers":[{"name":"web","image":"web:1","env":[%s]}]}}`,
		i, i/5, strings.Join(variables, ","))
}

// counters returns the store's processor time, and the API server's sums and counts of its requests to the store.
func counters() map[string]float64 {
	all := map[string]float64{"cpu": rig.CPUSeconds()}
	line := regexp.MustCompile(`etcd_request_duration_seconds_(sum|count)\{.*operation="(\w+)".*\} (\S+)`)
	for _, m := range line.FindAllStringSubmatch(call("GET", "/metrics", ""), -1) {
		all[m[2]+m[1]] += rig.Must(strconv.ParseFloat(m[3], 64))
	}
	return all
}

// paced runs step at a rate, and returns the sorted latencies in milliseconds.
func paced(rate int, step func(int)) []float64 {
	var group sync.WaitGroup
	began, took := time.Now(), make([]float64, rate**seconds)
	for i := range took {
		due := began.Add(time.Duration(i) * time.Second / time.Duration(rate))
		time.Sleep(time.Until(due))
		group.Go(func() { step(i); took[i] = time.Since(due).Seconds() * 1000 })
	}
	group.Wait()
	slices.Sort(took)
	return took
}

func main() {
	flag.Parse()
	dir := rig.Must(os.MkdirTemp("", "apiserver"))
	rig.Must(0, os.WriteFile(dir+"/tokens", []byte(token+",admin,1,system:masters\n"), 0o600))
	free := rig.Must(net.Listen("tcp", "127.0.0.1:0"))
	port = strconv.Itoa(free.Addr().(*net.TCPAddr).Port)
	free.Close()
	began := time.Now()
	server := start(dir)
	firstStart := time.Since(began)

	var group sync.WaitGroup
	for worker := range 16 {
		group.Go(func() {
			for i := worker; i < *pods; i += 16 {
				if call("POST", podsPath, pod(i)); i%10 == 0 {
					call("POST", leasesPath, fmt.Sprintf(`{"metadata":{"name":"n%d"}}`, i/10))
				}
			}
		})
	}
	group.Wait()

	before := counters()
	var lists []float64
	group.Go(func() { lists = paced(2, func(int) { call("GET", podsPath+"?labelSelector=app%3Da1", "") }) })
	writes := paced(*rate, func(i int) {
		if n := mathrand.Intn(*pods); i%3 == 0 {
			call("PATCH", fmt.Sprintf("%s/p%d/status", podsPath, n), fmt.Sprintf(`{"status":{"message":"%d"}}`, i))
		} else {
			call("PATCH", fmt.Sprintf("%s/n%d", leasesPath, n/10), fmt.Sprintf(`{"spec":{"leaseTransitions":%d}}`, i))
		}
	})
	group.Wait()
	after := counters()
	since := func(name string) float64 { return after[name] - before[name] }

	server.Process.Kill()
	server.Wait()
	began = time.Now()
	server = start(dir)
	restart := time.Since(began)
	restartCPU := counters()["cpu"] - after["cpu"]
	server.Process.Kill()
	server.Wait()
	os.RemoveAll(dir)
	rig.Report(map[string]float64{
		"writes/s":        since("updatecount") / float64(*seconds),
		"store update ms": 1000 * since("updatesum") / since("updatecount"), "store cpu ms/s": 1000 * since("cpu") / float64(*seconds),
		"write p50 ms": writes[len(writes)/2], "write p99 ms": writes[len(writes)*99/100], "list p50 ms": lists[len(lists)/2],
		"first start s": firstStart.Seconds(), "restart s": restart.Seconds(), "restart store cpu s": restartCPU,
	})
}
