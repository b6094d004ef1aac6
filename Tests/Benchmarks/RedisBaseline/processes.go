package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/gomodule/redigo/redis"
)

var children []*exec.Cmd

// Linux sends Pdeathsig when the starting thread ends, so children are started from the main thread.
func init() { runtime.LockOSThread() }

// child prepares a process whose CPU is counted, and which ends with this one.
func child(program string, arguments ...string) *exec.Cmd {
	command := exec.Command(program, arguments...)
	command.Stderr = os.Stderr
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	children = append(children, command)
	return command
}

func stopChildren() {
	for i := len(children) - 1; i >= 0; i-- {
		children[i].Process.Kill()
		children[i].Wait()
	}
}

// childrenCPU gives user and system time in microseconds. Linux counts both in hundredths of a second.
func childrenCPU() (sum float64) {
	for _, command := range children {
		stat := string(must(os.ReadFile(fmt.Sprintf("/proc/%d/stat", command.Process.Pid))))
		for _, ticks := range strings.Fields(stat[strings.LastIndex(stat, ")")+1:])[11:13] {
			sum += must(strconv.ParseFloat(ticks, 64)) * 10000
		}
	}
	return sum
}

// startRedis returns a connection to the primary once every replica follows it and writes to its own disk.
func startRedis() redis.Conn {
	if *production {
		writeIdentity()
	}
	port := startServer()
	*primary = "127.0.0.1:" + port
	await(port, "role:master")
	for i := 1; i < *servers; i++ {
		await(startServer("--replicaof", "127.0.0.1", port),
			"master_link_status:up", "aof_enabled:1", "aof_rewrite_in_progress:0", "aof_rewrite_scheduled:0")
	}
	c := must(dial(*primary))
	must(c.Do("SET", "ready", 1))
	must(c.Do("WAIT", *servers-1, 0))
	return c
}

func startServer(options ...string) (port string) {
	listener := must(net.Listen("tcp", "127.0.0.1:0"))
	port = strconv.Itoa(listener.Addr().(*net.TCPAddr).Port)
	listener.Close()
	flush := "always"
	if *servers == 1 && !*production {
		flush = "everysec"
	}
	options = append(options, listenOptions(port)...)
	check(child("redis-server", append(options,
		"--bind", "127.0.0.1", "--dir", must(os.MkdirTemp(*directory, "redis")), "--save", "",
		"--appendonly", "yes", "--appendfsync", flush, "--auto-aof-rewrite-percentage", "0",
		"--repl-diskless-sync", "no")...).Start())
	return port
}

// await waits until a server's INFO has each of these lines, in turn.
func await(port string, lines ...string) {
	for ; len(lines) > 0; time.Sleep(10 * time.Millisecond) {
		if c, err := dial("127.0.0.1:" + port); err == nil {
			if info, _ := redis.String(c.Do("INFO")); strings.Contains(info, lines[0]) {
				lines = lines[1:]
			}
			c.Close()
		}
	}
}
