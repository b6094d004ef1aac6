import CLinux
import CarillonClient
import CarillonLocalCluster
import LiveActivity
import Loops
import Messaging
import Testing
import Wire

extension EndToEnd {
    /// What another producer and its phones notice while one attacks for some seconds, what the attacker gets, and what
    /// the node's memory does. `Tests/Scripts/attacks.sh` runs it and prints the table.
    @Suite(.enabled(if: getenv("CARILLON_ATTACK_SECONDS") != nil)) struct AttackTests {
        /// Most memory that a node takes under any attack with the limits as they are, in MiB: Docs/Security.md.
        static let megabytesMax = 800

        private struct Metrics {
            /// Microseconds from each event to its answer.
            var waits: [Int64] = []
            /// Microseconds from each event until a phone showed it.
            var phoneWaits: [Int64] = []
            var megabytes = 0
            /// Events that were sent again, by what the node refused them with: on a machine with too much to do it may
            /// still take its shards over.
            var repeated: [String: Int] = [:]
            /// Share of the time in which the core of the node was ready and had no processor, in percent.
            var starved = 0
        }

        @Test(arguments: Attack.chosen) func othersAreServed(attack: Attack) async throws {
            let seconds = getenv("CARILLON_ATTACK_SECONDS").flatMap { Int64(String(cString: $0)) } ?? 10
            let trial = try Trial(startsNode: false)
            defer { trial.end() }
            let (other, node) = try letIn(trial)
            try trial.cluster.startNode()
            let honest = try RawProducer(trial, certificate: other)
            #expect(honest.open() != nil)

            let thread = LoopThread(name: "attack")
            let end = Clock.bootMilliseconds() + seconds * 1000
            nonisolated(unsafe) let target = trial  // both threads only read it until `join`
            thread.start {
                // In earnest the attacker has a machine of his own: his threads, which inherit this, give way to all
                // others.
                setpriority(Int32(PRIO_PROCESS.rawValue), 0, 19)
                do {
                    let attacker = try Attacker(target, attack, node: node)
                    while Clock.bootMilliseconds() < end { attacker.step() }
                } catch {
                    Issue.record("the attack did not begin: \(error)")
                }
            }
            let metrics = try publish(with: honest, trial, until: end)
            thread.join()
            #expect(trial.cluster.nodeEnding() == nil)
            #expect(metrics.megabytes < Self.megabytesMax)
            let waits = metrics.waits.sorted()
            guard let last = waits.last else {
                Issue.record("\(attack): nobody was answered")
                return
            }
            let columns = [
                milliseconds(waits[waits.count / 2]), milliseconds(waits[min(waits.count - 1, waits.count * 99 / 100)]),
                milliseconds(metrics.phoneWaits.max() ?? 0), "\(metrics.megabytes) MiB", "\(metrics.starved) %",
            ]
            let got = try await whatItGot(trial, attack)
            let repeated = metrics.repeated.sorted { $0.key < $1.key }.map { ", \($0.value) sent again: \($0.key)" }
            print(
                "attack: \(pad(attack.rawValue, to: -18)) \(columns.map { pad($0, to: 9) }.joined(separator: " "))  "
                    + "\(got) (longest wait \(milliseconds(last))\(repeated.joined()))")
        }

        /// Gives another producer and another node their certificates.
        private func letIn(_ trial: Trial) throws -> (producer: Certificate, node: Certificate) {
            let path = trial.cluster.configuration
            try TextFile.write(
                TextFile.read(path) + "\n[producer.other]\napps = [\"cricket\"]\nprefixes = [\"other/\"]\n", to: path)
            let other = try Certificate.generate(name: "other", role: .producer)
            try other.write(directory: trial.cluster.directory + "/data/keys/producer")
            let node = try Certificate.generate(name: "n9", role: .node)
            try node.write(directory: trial.cluster.directory + "/data/keys/node")
            return (other, node)
        }

        private func publish(with honest: RawProducer, _ trial: Trial, until end: Int64) throws -> Metrics {
            var metrics = Metrics()
            let process = try #require(trial.cluster.nodeProcess)
            let begun = (at: Clock.monotonicNanoseconds(), starved: starved(process))
            var phone = try AttackedPhone(trial, honest)
            while Clock.bootMilliseconds() < end {
                if let event = try phone.next(trial), !persist(honest, event, &metrics) { break }
                let sent = Clock.monotonicNanoseconds()
                let event = Event.update(Event.target(activity: "other/1"), metrics.waits.count + 1)
                guard persist(honest, event, &metrics) else { break }
                metrics.waits.append((Clock.monotonicNanoseconds() - sent) / 1000)
                metrics.megabytes = max(metrics.megabytes, residentMegabytes(process))
                poll(nil, 0, 5)
            }
            phone.end()
            metrics.phoneWaits = phone.waits
            let elapsed = max(1, Clock.monotonicNanoseconds() - begun.at)
            metrics.starved = Int((starved(process) - begun.starved) * 100 / elapsed)
            return metrics
        }

        /// Publishes one event as every producer does: again when the node says so. False when it is not taken.
        private func persist(_ honest: RawProducer, _ event: Publish, _ metrics: inout Metrics) -> Bool {
            let deadline = Clock.bootMilliseconds() + 10_000
            honest.send(.publish(event))
            while Clock.bootMilliseconds() < deadline, let response = honest.receive() {
                switch response {
                case .ack: return true
                case .credit: continue
                case .nack(let nack):
                    guard let pause = nack.retryMilliseconds else {
                        Issue.record("event \(event.id): \(nack.fault)")
                        return false
                    }
                    metrics.repeated[String(nack.text.prefix { $0 != "." }), default: 0] += 1
                    poll(nil, 0, Int32(clamping: pause))
                    honest.send(.publish(event))
                default:
                    Issue.record("event \(event.id) was answered with \(response)")
                    return false
                }
            }
            Issue.record("event \(event.id) was not taken within ten seconds; repeated: \(metrics.repeated)")
            return false
        }

        /// What the node counted against the attacker.
        private func whatItGot(_ trial: Trial, _ attack: Attack) async throws -> String {
            let admin = try trial.client(admin: true)
            let status = try await trial.status(admin)
            await admin.close()
            let cut = attack.isNode ? "\(connectionsCut(status)) connections cut; " : ""
            let list = attack.isNode ? status["mesh"]?["refused"] : status["producers"]
            let who = list?.array?.first { $0["name"]?.string == (attack.isNode ? "n9" : "scores") }
            guard case .object(let refused) = who?["refused"], !refused.isEmpty else {
                return cut + "nothing was refused by name"
            }
            return cut + "refused: " + refused.map { "\($0.name) \($0.value.integer ?? 0)" }.joined(separator: ", ")
        }

        /// Of other nodes, on both planes: those that have said nothing have no name.
        private func connectionsCut(_ status: JSONValue) -> Int64 {
            ["control", "data"].reduce(0) { $0 + (status["mesh"]?[$1]?["connections_cut"]?.integer ?? 0) }
        }

        private func milliseconds(_ microseconds: Int64) -> String {
            "\(microseconds / 1000).\(microseconds / 100 % 10) ms"
        }

        /// A negative width puts the text to the left.
        private func pad(_ text: String, to width: Int) -> String {
            let space = String(repeating: " ", count: max(0, abs(width) - text.count))
            return width < 0 ? text + space : space + text
        }

        private func residentMegabytes(_ process: Int32) -> Int {
            let fields = TextFile.read("/proc/\(process)/statm").split(separator: " ")
            return (Int(fields.count > 1 ? fields[1] : "0") ?? 0) * 4096 / 1_048_576
        }

        private func threads(_ process: Int32) -> [String] {
            guard let stream = opendir("/proc/\(process)/task") else { return [] }
            defer { closedir(stream) }
            var names: [String] = []
            while let entry = readdir(stream) { names.append(String(cString: crl_entry_name(entry))) }
            return names
        }

        /// For how many nanoseconds the node's core was ready and had no processor.
        private func starved(_ process: Int32) -> Int64 {
            for thread in threads(process) {
                let place = "/proc/\(process)/task/\(thread)/"
                guard TextFile.read(place + "comm") == "core\n" else { continue }
                let fields = TextFile.read(place + "schedstat").split(separator: " ")
                return fields.count > 1 ? Int64(fields[1]) ?? 0 : 0
            }
            return 0
        }
    }
}
