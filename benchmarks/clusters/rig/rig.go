// SPDX-License-Identifier: Apache-2.0

// Package rig has the flags and measurements that all loads share.
package rig

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"flag"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	v3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

var (
	Endpoints = flag.String("endpoints", "", "comma-separated URLs")
	TLS       = flag.String("tls", "", "directory with ca.pem, all.pem and all.key")
	pids      = flag.String("pids", "", "comma-separated processes of the members")
)

// Must returns v, or ends the load.
func Must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}

// Certificates returns the settings for mutual TLS.
func Certificates() *tls.Config {
	secure := &tls.Config{RootCAs: x509.NewCertPool(), Certificates: []tls.Certificate{Must(tls.LoadX509KeyPair(*TLS+"/all.pem", *TLS+"/all.key"))}}
	secure.RootCAs.AppendCertsFromPEM(Must(os.ReadFile(*TLS + "/ca.pem")))
	return secure
}

// Connect returns a client with kube-apiserver's settings.
func Connect() *v3.Client {
	return Must(v3.New(v3.Config{Endpoints: strings.Split(*Endpoints, ","), TLS: Certificates(), Logger: zap.NewNop(),
		DialTimeout: 20 * time.Second, DialKeepAliveTime: 30 * time.Second, DialKeepAliveTimeout: 10 * time.Second}))
}

// CPUSeconds returns the processor time of all members.
func CPUSeconds() float64 { return sum("stat", ") ", 11, 12) / 100 }

// Report prints the figures, with the memory of all members, as one JSON object.
func Report(figures map[string]float64) {
	figures["memory peak MB"], figures["memory anonymous MB"] = sum("status", "VmHWM:", 0)/1024, sum("status", "RssAnon:", 0)/1024
	Must(0, json.NewEncoder(os.Stdout).Encode(figures))
}

// sum adds, over all members, the numbers at the given positions after a marker in a file of /proc.
func sum(file, marker string, positions ...int) (total float64) {
	for pid := range strings.SplitSeq(*pids, ",") {
		_, rest, _ := strings.Cut(string(Must(os.ReadFile("/proc/"+pid+"/"+file))), marker)
		for _, i := range positions {
			total += Must(strconv.ParseFloat(strings.Fields(rest)[i], 64))
		}
	}
	return total
}
