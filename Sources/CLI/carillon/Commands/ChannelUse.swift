import CarillonClient
import CarillonTerminal
import Codes
import LiveActivity
import Wire

/// What `carillon channel delete` would cut off. It only warns, so a lookup that fails does not stop the deletion.
struct ChannelUse {
    /// The channel's latest event, as far as its cards are concerned.
    enum Progress {
        case running, endUnsent, ended

        init(_ state: RecordState) {
            self =
                state.event != .end ? .running : [.accepted, .deferred].contains(state.outcome) ? .endUnsent : .ended
        }
    }

    let app: String
    let channel: ChannelDescription
    /// Nil if the channel has had no event.
    var progress: Progress?
    /// The running activities whose cards subscribe to it.
    var activities: [String] = []
    /// Why the others may be incomplete.
    var failure: Fault?
    /// Whether the deletion follows at once, so that advice would come too late.
    var isConfirmed: Bool = false

    var warnings: [String] {
        let name: String = channel.channel
        let end: String = "`carillon channel end --app \(ShellWord.quoted(app)) \(ShellWord.argument(name))`"
        var all: [String] = []
        func warn(_ fact: String, advice: String) { all.append(isConfirmed ? fact : "\(fact) \(advice)") }
        switch progress {
        case .running:
            warn("\(name) has not ended, so its cards keep running.", advice: "Publish its end first, or run \(end).")
        case .endUnsent:
            warn(
                "\(name) has an unsent end, for which the deletion waits.",
                advice: "If that is paused or scheduled, first run \(end).")
        case nil where failure == nil && activities.isEmpty && channel.state == .active && !name.hasPrefix("auto/"):
            warn(
                "\(name) has had no event and no end, so any cards on it keep running.",
                advice: "To end them, first run \(end).")
        case .ended, nil: break
        }
        if !activities.isEmpty {
            let count: String = activities.count == 1 ? "a running activity" : "\(activities.count) running activities"
            all.append("\(name) serves \(count) (\(activities.sample)), whose cards on it get no more updates.")
        }
        if channel.isPermanent || channel.isAdopted {
            all.append(
                "\(name) is \(channel.isPermanent ? "permanent" : "adopted"), so installed apps may need its ID.")
        }
        if let failure { all.append("Not every use of \(name) could be checked: \(failure.code.slug).") }
        return all
    }
}

extension ChannelUse {
    init(of channel: ChannelDescription, in app: String, _ program: Program, _ invocation: Invocation) {
        self.init(app: app, channel: channel)
        do throws(Fault) {
            progress = try Self.progress(of: try program.target(.channel, invocation), program, invocation)
            activities = try Self.activities(on: channel.channel, in: app, program, invocation)
        } catch {
            failure = error
        }
    }

    static func activities(on channel: String, in app: String, _ program: Program, _ invocation: Invocation)
        throws(Fault) -> [String]
    {
        let selection = ActivitySelection(app: app, scope: .onChannel(channel))
        let found: ActivityList = try program.ask(invocation) { client throws(Refusal) in
            try await selection.read(with: client)
        }
        return Set(found.activities.map(\.activity)).sorted()
    }

    private static func progress(of channel: Target, _ program: Program, _ invocation: Invocation) throws(Fault)
        -> Progress?
    {
        do {
            return Progress(try program.ask(invocation) { client throws(Refusal) in try await client.get(channel) })
        } catch {
            guard error.code == .unknownKey else { throw error }
            return nil
        }
    }
}
