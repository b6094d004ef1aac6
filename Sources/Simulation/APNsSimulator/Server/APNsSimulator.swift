internal import CLinux
internal import CarillonHTTP2
internal import CarillonSimulatedAPNs
package import Codes
internal import Loops

/// An APNs simulator on real ports. It serves HTTP/2 over TLS on one port for sending and one for channel management,
/// and is controlled and inspected through a Unix socket.
///
/// Threads: one loop thread inside; everything here may be called from any thread.
package final class APNsSimulator: Sendable {
    private let loop: SimulatorLoop
    private let thread: LoopThread
    /// Port for `/3/device`, `/4/broadcasts` and FCM.
    package let sendPort: UInt16
    /// Port for channel management.
    package let managePort: UInt16
    /// Files that clients need: CA and provider key.
    package let credentials: SimulatorCredentials

    /// Prepares credentials, ports and devices; requests are answered from `start` on.
    ///
    /// Throws `simulator-credentials`, `tls-settings`, `listen-failed`, `simulator-socket`, `simulator-unknown` (a
    /// device group names an app or schema that is not there) or `simulator-full`.
    package init(_ settings: SimulatorSettings) throws(Fault) {
        let thread = LoopThread(name: "apns-simulator")
        loop = try SimulatorLoop(settings, thread: thread)
        self.thread = thread
        sendPort = loop.sendPort
        managePort = loop.managePort
        credentials = SimulatorCredentials(directory: settings.credentialsDirectory, keyID: settings.keyID)
    }

    /// Starts the loop thread. Call once. `whenStopped` is called on that thread when the loop has ended, by `stop` or
    /// by the control command of that name.
    package func start(whenStopped: @escaping @Sendable () -> Void = {}) {
        let loop = loop
        thread.start {
            loop.assumeIsolated { $0.run() }
            whenStopped()
        }
    }

    /// Sends GOAWAY, closes all connections and waits for the loop thread to end. May be called again.
    package func stop() {
        loop.requestStop()
        thread.join()
    }

    /// Returns when the loop has ended, by the control command `stop` or by `stop` from another thread.
    package func waitUntilStopped() { thread.join() }
}
