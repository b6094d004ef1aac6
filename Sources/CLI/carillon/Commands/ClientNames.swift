internal import CarillonTerminal
internal import Codes
internal import Wire

/// Options that name a channel or an activity, and what they name.
enum Naming {
    static let nameOptions: [CommandOption] = [
        Program.appOption,
        .text("channel", "NAME", "Broadcast channel name."),
        .text("activity", "NAME", "Activity name, for updates sent to push tokens."),
    ]
    static let options: [CommandOption] =
        nameOptions + [.integer("instance", 1...Int(UInt32.max), "Instance number. Defaults to the latest.")]

    /// One name, or a channel and an activity that both get an event.
    static func targets(_ program: Program, _ invocation: Invocation) throws(Fault) -> (Target, activity: Target?) {
        guard let channel = invocation.text("channel"), let activity = invocation.text("activity") else {
            return (try target(program, invocation), nil)
        }
        guard invocation.integer("instance") == nil else {
            throw Fault(
                .badOptionValue,
                "cannot be used with both --channel and --activity, whose instances are numbered separately",
                at: "--instance")
        }
        return (
            try program.target(.channel, named: channel, invocation),
            try program.target(.activity, named: activity, invocation)
        )
    }

    /// For the commands that also take `--key`: the name that the other options give, if any.
    static func selection(_ program: Program, _ invocation: Invocation) throws(Fault) -> Target? {
        guard invocation.text("channel") ?? invocation.text("activity") != nil else {
            try invocation.refuse(["app"], because: "needs --channel or --activity")
            return nil
        }
        try invocation.refuse(["key"], because: "cannot be combined with --channel or --activity")
        return try target(program, invocation, hasInstance: false)
    }

    static func target(_ program: Program, _ invocation: Invocation, hasInstance: Bool = true) throws(Fault) -> Target {
        let channel: String? = invocation.text("channel")
        let activity: String? = invocation.text("activity")
        guard let name = channel ?? activity, channel == nil || activity == nil else {
            throw Fault(.argumentMissing, "specify either --channel or --activity")
        }
        let instance: Int? = hasInstance ? invocation.integer("instance") : nil
        return try program.target(channel == nil ? .activity : .channel, named: name, instance: instance, invocation)
    }
}
