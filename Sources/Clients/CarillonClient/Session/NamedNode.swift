import Codes
import Loops
import Messaging

/// Decides when the host name of a node is looked up and which of its addresses is dialed. Pure.
///
/// Known addresses are dialed without waiting for the next answer, so a slow or failing name server delays nothing
/// once it has answered. An address that fails goes to the end of the line.
struct NamedNode {
    /// The interval between look-ups while there is no connection.
    static let askMilliseconds: Int64 = 1000

    let endpoint: Endpoint
    /// Whether the dialed address has let us in.
    var isConnected = false
    /// Whether it has done so since it was last left. libzmq reports a redial as soon as a connection has dropped.
    private var hasWorked = false
    /// The last good answer, the address to be dialed first.
    private var addresses: [Endpoint] = []
    /// How many addresses have failed since the last connection.
    private var failures = 0
    private var isAsking = false
    private var askAt = Int64.min
    private var lastProblem = Refusal.lookUpPending.fault

    init(_ endpoint: Endpoint) { self.endpoint = endpoint }

    /// The address to dial.
    var address: Endpoint? { addresses.first }

    /// Why there is no address to dial; nil if there is one.
    var problem: Fault? { addresses.isEmpty ? lastProblem : nil }

    /// Whether every address has failed since the last connection.
    var isExhausted: Bool { failures >= addresses.count }

    /// Calls `ask` if a look-up is due; `ask` says whether it has started one.
    mutating func askIfDue(now: Int64, _ ask: (Endpoint) -> Bool) {
        guard !isConnected, !isAsking, now >= askAt else { return }
        askAt = now + Self.askMilliseconds
        isAsking = ask(endpoint)
    }

    /// Takes the outcome of a look-up. Addresses that stay keep their place in the line.
    mutating func resolved(_ result: Result<[Endpoint], Fault>) {
        isAsking = false
        switch result {
        case .failure(let fault):
            lastProblem = Fault(.noAnswer, "the DNS lookup of \(endpoint.host) failed: \(fault.detail)")
        case .success(let found) where found.isEmpty:
            lastProblem = Fault(.noAnswer, "the host name \(endpoint.host) is unknown")
            // Another node may get the address of a container that has stopped.
            addresses = []
        case .success(let found):
            let fresh = found.filter { !addresses.contains($0) }
            if !fresh.isEmpty { failures = 0 }
            addresses = addresses.filter(found.contains) + fresh
        }
    }

    /// Records that the dialed address has let us in.
    mutating func connected() {
        isConnected = true
        hasWorked = true
        failures = 0
    }

    /// Records that `dialed` has refused or was given up. An address that was left while it worked stays first.
    mutating func leave(_ dialed: Endpoint) {
        defer {
            isConnected = false
            hasWorked = false
        }
        guard !hasWorked, dialed == address else { return }
        addresses.append(addresses.removeFirst())
        failures += 1
    }
}
