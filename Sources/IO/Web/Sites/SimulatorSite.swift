internal import CLinux
package import CarillonAPI
package import CarillonPages
package import Codes
package import LiveActivity
internal import Loops

/// How the console reaches the APNs simulator beside its node.
package struct SimulatorAccess: Sendable {
    /// The simulator's control socket.
    package struct Control: Sendable {
        let path: String
        /// Sends a command and blocks until the simulator responds.
        let send: @Sendable (JSONValue) -> Result<JSONValue, Fault>

        package init(path: String, send: @escaping @Sendable (JSONValue) -> Result<JSONValue, Fault>) {
            self.path = path
            self.send = send
        }
    }

    /// What a test needs to know of the node before it adds phones or deletes data.
    package struct Reach: Sendable {
        /// The apps that send only to the simulator.
        let apps: [(name: String, bundleID: String)]
        /// Whether any app of the node can send to Apple or Google.
        package let hasRealPhones: Bool

        package init(apps: [(name: String, bundleID: String)], hasRealPhones: Bool) {
            self.apps = apps
            self.hasRealPhones = hasRealPhones
        }
    }

    /// With their current schemas.
    let apps: @Sendable () -> [SimulatedPhones.App]
    let reach: Reach
    let control: Control
    /// Whether a visitor may use the simulated phones, which requires the right to see every payload of `apps`.
    let admits: @Sendable (AccessTokens.Owner) -> Bool

    package init(
        apps: @escaping @Sendable () -> [SimulatedPhones.App], reach: Reach, control: Control,
        admits: @escaping @Sendable (AccessTokens.Owner) -> Bool
    ) {
        self.apps = apps
        self.reach = reach
        self.control = control
        self.admits = admits
    }
}

/// Talks to the simulator for the console's Phones page, on temporary threads so that a stalled simulator does not
/// delay other callers.
///
/// Threads: the web loop's.
final class SimulatorSite {
    private struct Work {
        let thread: LoopThread
        let then: (SimulatedPhones) -> Void
    }

    private static let threadsMax: Int = 16

    private let access: SimulatorAccess
    private let formKey: String = (0..<2).map { _ in String(UInt64.random(in: .min ... .max), radix: 36) }.joined()
    private let results: Mailbox<(number: Int, phones: SimulatedPhones)>
    private var work: [Int: Work] = [:]
    private var lastNumber: Int = 0

    /// `wakeup` wakes the web loop when the simulator has responded.
    init(_ access: SimulatorAccess, wakeup: Wakeup) {
        self.access = access
        results = Mailbox(capacity: Self.threadsMax, wakeup: wakeup)
    }

    /// The simulator's apps without a listing of phones, for the other pages. It is nil if this visitor may not use the
    /// phones, or no simulator runs beside the node.
    func overview(for owner: AccessTokens.Owner) -> SimulatedPhones? {
        guard access.admits(owner), CLinux.access(access.control.path, F_OK) == 0 else { return nil }
        return SimulatedPhones(apps: access.apps(), formKey: formKey)
    }

    /// Sends the command of a posted `PhoneForm`, if any, to the simulator, and then fetches its list of phones. This
    /// runs on a new thread, and a later call of `finish` passes the result to `then`.
    func ask(
        _ request: HTTPRequest, of owner: AccessTokens.Owner, then: @escaping (SimulatedPhones, PhoneForm?) -> Void
    ) throws(Fault) {
        guard access.admits(owner) else {
            throw Fault(.notAllowed, "Phones need an admin or a reader with `payloads = true`, for all simulated apps")
        }
        let script: Result<JSONValue, Fault>? = PhoneScript.isSent(request) ? PhoneScript.command(request.body) : nil
        let form: PhoneForm? =
            request.method == "POST" && script == nil ? try PhoneForm(request.body, key: formKey) : nil
        guard work.count < Self.threadsMax else { throw Fault(.overloaded) }
        lastNumber += 1
        let overview = SimulatedPhones(apps: access.apps(), formKey: formKey)
        let thread = LoopThread(name: "simulator", wakeup: results.wakeup)
        let reach: SimulatorAccess.Reach = access.reach
        let hasStarted: Bool = thread.startIfPossible { [results, control = access.control.send, number = lastNumber] in
            var phones: SimulatedPhones = overview
            if let command = form?.command, case .failure(let fault) = control(command) { phones.refusal = fault }
            phones.listing =
                script?.flatMap { PhoneScript.run($0, reach: reach, control: control) }
                ?? control(["command": "phones", "limit": .count(SimulatedPhones.shownMax)])
            _ = results.post((number: number, phones: phones))
        }
        guard hasStarted else { throw Fault(.overloaded) }
        work[lastNumber] = Work(thread: thread, then: { then($0, form) })
    }

    func finish() {
        guard !work.isEmpty else { return }
        var finished: [(number: Int, phones: SimulatedPhones)] = []
        results.take(into: &finished)
        for result in finished {
            guard let done: Work = work.removeValue(forKey: result.number) else { continue }
            done.thread.join()
            done.then(result.phones)
        }
    }
}
