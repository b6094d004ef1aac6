internal import CarillonAPNsSimulator
internal import CarillonConfiguration
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Loops

/// `carillon apns-simulator state`, `add`, `tokens` and `control`: the phones of a running simulator.
enum SimulatorPhones {
    /// The polling interval.
    private static let everyMilliseconds: Int32 = 200
    /// Most channels of a single look, and of each of the many looks of a watch, which must not slow the simulator.
    private static let channelsMax = 10_000
    private static let watchedChannelsMax = 100

    static func state(_ settings: Settings, _ program: Program, isWatched: Bool) throws(Fault) -> ExitStatus {
        let control = try SimulatorControl(path: settings.simulator.controlSocket)
        if isWatched {
            let console = program.console
            try watch(control, console) { change in
                console.format == .json
                    ? console.write(json: change.json.line + "\n") : console.write(change.line + "\n")
            }
            return .success
        }
        if program.console.format == .json {
            program.console.write(json: try control.stateJSON(channelsMax: channelsMax).line + "\n")
            return .success
        }
        let state = try control.state(channelsMax: channelsMax)
        program.console.write(SimulatorStateText.table(state).text(wide: program.console.format == .wide))
        if state.channelCount > channelsMax {
            program.console.say("Only the first \(channelsMax) of \(state.channelCount) channels are shown.")
        }
        return .success
    }

    /// Prints changes of what phones show from a background thread, for as long as the process runs.
    static func follow(_ settings: Settings, _ console: Console) {
        LoopThread(name: "phones").start {
            // Errors are ignored: the connection closes when the simulator stops.
            let control = try? SimulatorControl(path: settings.simulator.controlSocket, waitMilliseconds: 10_000)
            guard let control else { return }
            try? watch(control, console) { change in
                console.say(change.line)
                return true
            }
        }
    }

    /// Calls `say` with each change, until it returns false.
    private static func watch(
        _ control: SimulatorControl, _ console: Console, _ say: (ShownLines.Change) -> Bool
    ) throws(Fault) {
        var lines = ShownLines()
        var hasWarned = false
        while true {
            let state = try control.state(channelsMax: watchedChannelsMax)
            if state.channelCount > watchedChannelsMax, !hasWarned {
                console.say(
                    "Only the first \(watchedChannelsMax) channels are watched; "
                        + "`carillon apns-simulator state` shows the others too.")
                hasWarned = true
            }
            for change in lines.changedLines(state) where !say(change) { return }
            Waiting.pause(milliseconds: everyMilliseconds)
        }
    }

    static func add(_ settings: Settings, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        try invocation.refuse(SimulatorAppPhones.options, because: "this option needs --user")
        let way: SimulatorControl.Way
        switch (invocation.text("tokens"), invocation.text("channel")) {
        case (nil, nil): way = .newChannels
        case (nil, let channel?): way = .channel(channel)
        case ("activity", nil): way = .activityTokens()
        case ("ordinary", nil):
            try invocation.refuse(["attributes-type"], because: "an ordinary token belongs to no activity")
            way = .ordinaryTokens
        case (_, nil):
            guard let type = invocation.text("attributes-type") else {
                throw Fault(.argumentMissing, "name the attributes type to start", at: "--attributes-type")
            }
            way = .startTokens(attributesType: type)
        default: throw Fault(.badOptionValue, "use either --channel or --tokens", at: "--channel")
        }
        let app = try SimulatorCommand.app(settings, invocation)
        let control = try SimulatorControl(path: settings.simulator.controlSocket)
        let added = try control.addDevices(
            invocation.integer("devices") ?? 1, app: app.bundleID, way, schema: SimulatorCommand.schema(invocation),
            ios: invocation.integer("ios"))
        show(added.tokens, program)
        program.console.say("\(added.devices.count) added to \(app.bundleID)")
        return .success
    }

    static func tokens(_ settings: Settings, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let bundleID = invocation.text("app") == nil ? nil : try SimulatorCommand.app(settings, invocation).bundleID
        let control = try SimulatorControl(path: settings.simulator.controlSocket)
        let deadline = Clock.bootMilliseconds() + (invocation.milliseconds("within") ?? 0)
        var tokens = try control.issuedTokens(app: bundleID)
        while tokens.isEmpty, Clock.bootMilliseconds() < deadline {
            Waiting.pause(milliseconds: everyMilliseconds)
            tokens = try control.issuedTokens(app: bundleID)
        }
        guard !tokens.isEmpty else { throw Fault(.simulatorWait, "no activity was started by push") }
        show(tokens, program)
        return .success
    }

    /// Sends one command to the control socket and prints the response.
    static func control(_ settings: Settings, _ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus
    {
        let bytes = Array((invocation.argument("JSON") ?? "").utf8)
        guard let request = try? JSONValue(parsing: bytes.span), let name = request["command"]?.string else {
            throw Fault(.simulatorCommand, "give a JSON object such as {\"command\":\"state\"}", at: "JSON")
        }
        let control = try SimulatorControl(path: settings.simulator.controlSocket)
        let wait = Int64(UInt32(clamping: request["timeout_ms"]?.integer ?? 10_000))
        let response = try control.send(
            name, (request.object ?? []).filter { $0.name != "command" },
            timeoutMilliseconds: wait + control.timeoutMilliseconds)
        program.console.write(json: response.line + "\n")
        return .success
    }

    static func show(_ tokens: [String], _ program: Program) {
        if program.console.format == .json {
            program.console.write(JSONValue.array(tokens.map { .string($0) }).pretty + "\n")
        } else {
            program.console.write(tokens.map { $0 + "\n" }.joined())
        }
    }
}

/// Tracks what phones show, per channel and per app's tokens, and describes each change in a line.
struct ShownLines {
    /// One change, for people and for programs.
    struct Change {
        let line: String
        let json: JSONValue
    }

    private var known: [String: String] = [:]

    /// Returns the lines that changed since the last call; the first call returns all of them.
    mutating func changedLines(_ state: SimulatorState) -> [Change] {
        let places =
            state.channels.map { ("on channel \($0.id)", JSONValue.string($0.id), $0.app, $0.shown) }
            + state.tokensByApp.map { ("with tokens", JSONValue.null, $0.app, $0.shown) }
        return places.compactMap { place, channel, app, shown in
            guard let newest = shown.groups.first else { return nil }
            // `online` and `offline` include the ended cards.
            let count: Int = newest.online + newest.offline
            let total: Int = shown.online + shown.offline
            let end: String = shown.ended > 0 ? "; cards ended or dismissed: \(shown.ended) of \(total)" : ""
            let text: String = shown.newestState?.line ?? "nothing yet"
            let line = "\(count) \(count == 1 ? "phone shows" : "phones show") \(text)\(end)"
            guard known.updateValue(line, forKey: "\(app) \(place)") != line else { return nil }
            return Change(
                line: Printable.text("\(line) (\(app), \(place))"),
                json: [
                    "app": .string(app), "channel": channel, "phones": .count(count), "ended": .count(shown.ended),
                    "newest_state": shown.newestState ?? JSONValue.null,
                ])
        }
    }
}
