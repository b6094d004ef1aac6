internal import CarillonClient
internal import CarillonTerminal
internal import Codes
internal import LiveActivity
internal import Wire

/// `carillon schedule move` and `cancel`.
enum ScheduleCommands {
    private static let selection: [CommandOption] = [
        Program.appOption, .text("id", "ID", "The start's event ID. Defaults to all unsent starts."),
    ]
    private static let time: CommandOption = .text(
        "to", "TIME", "The new time, like 2027-03-01T18:30:00Z or in seconds since 1970."
    ).required()

    static let move = Command(
        "schedule move", "Change the time of an activity's scheduled starts.",
        arguments: [CommandArgument("NAME", "Activity name.")],
        options: [time, .flag("with-timeline", "Move the timeline's entries by as much.")] + selection
            + Program.askingOptions,
        examples: [
            CommandExample("carillon schedule move match/7 --to 2027-03-01T18:30:00Z", "Postpones a match."),
            CommandExample("carillon schedule move match/7 --id toss --to 1803925800", "Moves one start."),
        ])
    static let cancel = Command(
        "schedule cancel", "Cancel an activity's scheduled starts.",
        details: "Nothing is sent to the phones. To tell the audience, publish an end with an alert and --fallback.",
        arguments: [CommandArgument("NAME", "Activity name.")], options: selection + Program.askingOptions,
        examples: [
            CommandExample("carillon schedule cancel match/7", "Cancels all unsent starts."),
            CommandExample("carillon schedule cancel match/7 --id toss", "Cancels one start."),
        ])

    static func move(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let seconds: Int64 = try invocation.seconds("to") ?? 0
        let id: EventID? = try id(invocation)
        let target: Target = try program.activity(invocation)
        let withTimeline: Bool = invocation.flag("with-timeline")
        let move: (starts: Int, timelineStayed: Bool) = try program.ask(invocation) { client throws(Refusal) in
            try await client.moveSchedule(
                activity: target, notBeforeMilliseconds: seconds * 1000, id: id, withTimeline: withTimeline)
        }
        return show(move.starts, timelineStayed: move.timelineStayed, program.console)
    }

    static func cancel(_ program: Program, _ invocation: Invocation) throws(Fault) -> ExitStatus {
        let id: EventID? = try id(invocation)
        let target: Target = try program.activity(invocation)
        let count: Int = try program.ask(invocation) { client throws(Refusal) in
            try await client.cancelSchedule(activity: target, id: id)
        }
        return show(count, program.console)
    }

    private static func id(_ invocation: Invocation) throws(Fault) -> EventID? {
        guard let text = invocation.text("id") else { return nil }
        guard let id = EventID(text) else {
            throw Fault(.badOptionValue, "expected 1 to \(EventID.bytesMax) bytes", at: "--id")
        }
        return id
    }

    private static func show(_ count: Int, timelineStayed: Bool = false, _ console: Console) -> ExitStatus {
        let json: JSONValue =
            timelineStayed ? ["starts": .count(count), "timeline": "stayed"] : ["starts": .count(count)]
        console.show(Table([.number("STARTS")]).with([[Table.Cell("\(count)")]]), json: json)
        if timelineStayed { console.say("The timeline has stayed where it was. Publish it again with the new times.") }
        if count == 0 { console.say("Nothing has changed: the start was already cancelled.") }
        return .success
    }
}
