// SPDX-License-Identifier: Apache-2.0

// agent runs etcd's Go client for the crowd; agents.py describes the orders. With -modfile=old.mod it has version 3.5.4.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	v3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"go.uber.org/zap"

	"clusters/rig"
)

var clients sync.Map

func number(text string) int64 { return rig.Must(strconv.ParseInt(text, 10, 64)) }

func connect(name, endpoints, login string) error {
	config := v3.Config{Endpoints: strings.Split(endpoints, ","), DialTimeout: time.Minute, Logger: zap.NewNop()}
	switch login {
	case "certificate":
		config.TLS = rig.Certificates()
	case "password":
		config.Username, config.Password = "root", "secret"
	}
	client, err := v3.New(config)
	clients.Store(name, client)
	return err
}

func watch(ctx context.Context, client *v3.Client, key, kind string, report func(any)) error {
	options := []v3.OpOption{v3.WithCreatedNotify()}
	if kind == "strict" {
		ctx, options = v3.WithRequireLeader(ctx), append(options, v3.WithProgressNotify())
	}
	for response := range client.Watch(ctx, key, options...) {
		switch {
		case response.Err() != nil:
			return response.Err()
		case response.Created:
			report("ready")
		case len(response.Events) == 0 && kind != "strict":
			return errors.New("a response without events")
		}
		for _, event := range response.Events {
			report(event.Kv.Version)
		}
	}
	return errors.New("the channel is closed")
}

func execute(verb, name string, args []string, report func(any)) (err error) {
	if verb == "connect" {
		return connect(name, args[0], args[1])
	}
	known, _ := clients.Load(name)
	client, ctx := known.(*v3.Client), context.Background()
	if (verb == "put" || verb == "get") && args[1] != "0" {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Duration(number(args[1]))*time.Second)
		defer cancel()
	}
	switch verb {
	case "put":
		_, err = client.Put(ctx, args[0], args[2])
	case "get":
		_, err = client.Get(ctx, args[0])
	case "watch":
		err = watch(ctx, client, args[0], args[1], report)
	case "session", "lock":
		session, err := concurrency.NewSession(client, concurrency.WithTTL(int(number(args[0]))))
		if err != nil {
			return err
		}
		report("ready")
		if verb == "lock" {
			return concurrency.NewMutex(session, args[1]).Lock(ctx)
		}
		<-session.Done()
		return errors.New("the session has expired")
	case "close":
		client.Close() // It reports the cancellation that it causes.
	default:
		err = errors.New("unknown order " + verb)
	}
	return err
}

func main() {
	flag.Parse()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		go func() {
			if err := execute(words[1], words[2], words[3:], func(what any) { fmt.Println(words[0], "report", what) }); err != nil {
				fmt.Printf("%s failed %q\n", words[0], err)
			} else {
				fmt.Println(words[0], "done")
			}
		}()
	}
}
