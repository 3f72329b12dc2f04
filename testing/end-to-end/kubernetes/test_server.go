// SPDX-License-Identifier: Apache-2.0

// Package testserver starts the server that SERVER_UNDER_TEST names for each test of Kubernetes' storage layer. It takes
// the place of the package of this name in k8s.io/apiserver, which runs etcd within the test's process.
package testserver

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/kubernetes"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	storagetesting "k8s.io/apiserver/pkg/storage/testing"
)

const startTimeout = 60 * time.Second

// The shell ends the server when the test closes the shell's input, as the system does if the test's process dies.
const launcher = `exec 3<&0
"$0" "$@" 3<&- & server=$!
{ read -r _ <&3; kill $server; } 2>/dev/null &
exec 3<&-
wait $server`

// NewTestConfig returns what a test may change before it passes it to RunEtcd.
func NewTestConfig(t testing.TB) *embed.Config {
	cfg := embed.NewConfig()
	cfg.Dir = filepath.Join(t.TempDir(), "data")
	cfg.UnsafeNoFsync = true
	clients, peers := freeURL(t), freeURL(t)
	cfg.ListenClientUrls, cfg.AdvertiseClientUrls = []url.URL{clients}, []url.URL{clients}
	cfg.ListenPeerUrls, cfg.AdvertisePeerUrls = []url.URL{peers}, []url.URL{peers}
	cfg.InitialCluster = cfg.InitialClusterFromName(cfg.Name)
	return cfg
}

// RunEtcd starts a server that ends with the test, and returns a client for it.
func RunEtcd(t testing.TB, cfg *embed.Config) *kubernetes.Client {
	t.Helper()
	if cfg == nil {
		cfg = NewTestConfig(t)
	}
	start(t, cfg)

	tls, err := cfg.ClientTLSInfo.ClientConfig()
	if err != nil {
		t.Fatal(err)
	}
	client, err := kubernetes.New(clientv3.Config{
		Endpoints:   strings.Split(list(cfg.AdvertiseClientUrls), ","),
		TLS:         tls,
		DialTimeout: 10 * time.Second,
		Logger:      zap.NewNop(),
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), startTimeout)
	defer cancel()
	t.Cleanup(func() { client.Close() })
	if _, err := client.KV.Get(ctx, "ready"); err != nil {
		t.Fatalf("the server does not answer: %v", err)
	}

	// Tests count requests with these.
	lists := storagetesting.NewKubernetesRecorder(client.Kubernetes)
	client.KV = storagetesting.NewKVRecorder(client.KV, lists)
	client.Kubernetes = lists
	return client
}

func start(t testing.TB, cfg *embed.Config) {
	t.Helper()
	program := os.Getenv("SERVER_UNDER_TEST")
	if program == "" {
		t.Fatal("SERVER_UNDER_TEST has to name a program")
	}
	log, err := os.Create(filepath.Join(t.TempDir(), "server.log"))
	if err != nil {
		t.Fatal(err)
	}
	server := exec.Command("sh", append([]string{"-c", launcher, program}, flags(cfg)...)...)
	server.Stdout, server.Stderr = log, log
	input, err := server.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() {
		server.Wait()
		close(ended)
	}()
	t.Cleanup(func() {
		input.Close()
		<-ended
		// As a shell reports the end by SIGTERM. Any other means that the server ended by itself.
		if status := server.ProcessState.ExitCode(); status != 128+15 {
			t.Errorf("the server ended with status %d", status)
		}
		if t.Failed() {
			text, _ := os.ReadFile(log.Name())
			t.Logf("the server's log:\n%s", text)
		}
		log.Close()
	})

	address := cfg.ListenClientUrls[0].Host
	deadline := time.After(startTimeout)
	for {
		connection, err := net.Dial("tcp", address)
		if err == nil {
			connection.Close()
			return
		}
		select {
		case <-time.After(5 * time.Millisecond):
		case <-ended:
			t.Fatalf("the server did not start")
		case <-deadline:
			t.Fatalf("no server at %s: %v", address, err)
		}
	}
}

// flags returns the command line that says what cfg says. The names of most flags are in the tags of its fields.
func flags(cfg *embed.Config) []string {
	args := []string{
		"--listen-client-urls=" + list(cfg.ListenClientUrls),
		"--advertise-client-urls=" + list(cfg.AdvertiseClientUrls),
		"--listen-peer-urls=" + list(cfg.ListenPeerUrls),
		"--initial-advertise-peer-urls=" + list(cfg.AdvertisePeerUrls),
	}
	if tls := cfg.ClientTLSInfo; !tls.Empty() {
		args = append(args, "--cert-file="+tls.CertFile, "--key-file="+tls.KeyFile,
			"--trusted-ca-file="+tls.TrustedCAFile, fmt.Sprintf("--client-cert-auth=%t", tls.ClientCertAuth))
	}
	values, defaults := reflect.ValueOf(*cfg), reflect.ValueOf(*embed.NewConfig())
	for i := range values.NumField() {
		flag := values.Type().Field(i).Tag.Get("json")
		switch value := values.Field(i); value.Kind() {
		case reflect.Bool, reflect.Int, reflect.Int64, reflect.Uint, reflect.Uint32, reflect.Uint64, reflect.String:
			if flag != "" && !value.Equal(defaults.Field(i)) {
				args = append(args, fmt.Sprintf("--%s=%v", flag, value))
			}
		}
	}
	return args
}

// freeURL returns an address below those that the system gives to outgoing connections, of which the tests make many.
func freeURL(t testing.TB) url.URL {
	t.Helper()
	for range 1000 {
		address := fmt.Sprintf("localhost:%d", 20000+rand.IntN(12000))
		if listener, err := net.Listen("tcp", address); err == nil {
			listener.Close()
			return url.URL{Scheme: "http", Host: address}
		}
	}
	t.Fatal("no free port")
	panic("unreachable")
}

func list(urls []url.URL) string {
	var texts []string
	for _, u := range urls {
		texts = append(texts, u.String())
	}
	return strings.Join(texts, ",")
}
