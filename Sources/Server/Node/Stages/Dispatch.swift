internal import APNs
internal import Activities
internal import Cluster
internal import Codes
internal import Configuration
internal import Delivery
internal import LiveActivity
internal import Loops
internal import Telemetry

/// Dispatch: what Admit released goes to the lanes of the APNs loops; what channels need is asked of APNs' management
/// host.
extension CoreLoop {
    /// The most offers per batch and the most batches per turn: together a few milliseconds of work.
    private static let pieceMax = 4_096
    private static let piecesPerTurn = 16

    /// Hands released offers to the sending threads in batches that fit their mailboxes. Offers that do not fit go
    /// first in the next turn. Until then Admit releases nothing, so new events are conflated in the core.
    func dispatch() {
        let size = min(Self.pieceMax, settings.limits.dispatchQueue)
        for _ in 0..<Self.piecesPerTurn {
            if offers.isEmpty {
                released.take(atMost: size) { offers.append(LaneOffer(item: $0, destination: $1)) }
            }
            guard !offers.isEmpty else { break }
            let rest = apns.offer(offers)
            guard rest.isEmpty else {
                if !core.lanesAreFull { counters.dispatchFull += 1 }
                offers = rest
                break
            }
            offers.removeAll(keepingCapacity: true)
        }
        core.lanesAreFull = !(offers.isEmpty && released.isEmpty)
    }

    /// Drops the offers of keys that this node no longer owns. Retried next turn if a loop's mailbox is full.
    func withdraw(_ tickets: [UInt64]) {
        if !tickets.isEmpty {
            let gone = Set(tickets)
            released.withdraw(gone)
            offers.removeAll { gone.contains($0.item.ticket) }
            withdrawn += tickets
        }
        guard !withdrawn.isEmpty else { return }
        if apns.withdraw(tickets: withdrawn) { withdrawn = [] } else { counters.withdrawalsRepeated += 1 }
    }

    /// Asks APNs about a channel, off this thread; the answer comes back through a mailbox.
    func manage(_ intent: UInt64, _ app: UInt16, _ operation: ChannelOperation) {
        let (apns, answers) = (apns, channelAnswers)
        Task.detached(executorPreference: tasks) {
            let answer: ChannelAnswer
            do throws(Fault) {
                answer = try await apns.manage(operation, app: app)
            } catch {
                answer = ChannelAnswer(error, to: operation)
            }
            answers.post(ChannelResult(intent: intent, answer: answer))
        }
    }

    /// Gives the core what APNs said about channels.
    func takeChannelAnswers(now: Moment) {
        channelAnswers.take(into: &channelBatch)
        for result in channelBatch {
            core.handle(
                .channel(.answered(intent: result.intent, answer: result.answer)), now: now)
        }
    }
}

/// What APNs said to a `manage` effect.
struct ChannelResult: Sendable {
    let intent: UInt64
    let answer: ChannelAnswer
}
