package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/gomodule/redigo/redis"
)

// identityFile holds a self-signed certificate and its key. Servers and clients all present it, and all trust it.
func identityFile() string { return filepath.Join(*directory, "identity.pem") }

func writeIdentity() {
	key := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
	}
	certificate := must(x509.CreateCertificate(rand.Reader, template, template, key.Public(), key))
	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})
	keyText := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: must(x509.MarshalPKCS8PrivateKey(key))})
	check(os.WriteFile(identityFile(), append(text, keyText...), 0o600))
}

func trust(file string) *x509.CertPool {
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(must(os.ReadFile(file)))
	return roots
}

// listenOptions makes a server listen on this port, and in production speak only TLS, to its primary too.
func listenOptions(port string) []string {
	if !*production {
		return []string{"--port", port}
	}
	return []string{
		"--port", "0", "--tls-port", port, "--tls-replication", "yes",
		"--tls-cert-file", identityFile(), "--tls-key-file", identityFile(), "--tls-ca-cert-file", identityFile(),
	}
}

func dial(address string) (redis.Conn, error) {
	if !*production {
		return redis.Dial("tcp", address)
	}
	config := &tls.Config{
		Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(identityFile(), identityFile()))},
		RootCAs:      trust(identityFile()),
		// Small first records help a browser to render early. Here they would only add system calls.
		DynamicRecordSizingDisabled: true,
	}
	return redis.Dial("tcp", address, redis.DialUseTLS(true), redis.DialTLSConfig(config))
}
