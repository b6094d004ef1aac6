import Wire

/// The routes for devices and topics.
extension Route {
    private static let base: String = "/v1/apps/{app}"
    static let user: RouteMember = .text("user", 128, "Your ID for the user.")
    static let device: RouteMember = .text("device", 128, "Your ID for the device, unique for its user.")
    private static let type: RouteMember = .text(
        "attributes_type", 128, "The type that the push-to-start token starts. Default: all types.")

    private static let tokenEntry: [RouteMember] = [
        RouteMember(name: "kind", kind: .word(["start", "ordinary"]), meaning: "The kind of token.", isRequired: true),
        .text("token", 512, "The token, in hexadecimal digits.", required: true), type,
    ]

    static let generation: RouteMember = .integer(
        "generation", 0...65_535, "The `generation` in the card's attributes.")

    private static let cardEntry: [RouteMember] = [
        .text("activity", 200, "The activity.", required: true),
        .integer("instance", 1...Int64(UInt32.max), "The instance number. Default: 1."), generation,
        .word("status", ReportedCard.Status.allCases.map(\.name), "What has become of the card."),
    ]

    private static let identity: [RouteMember] = [user, .text("device", 128, device.meaning, required: true)]

    private static let traits: [RouteMember] = DeviceTraits.fields.map { field -> RouteMember in
        switch field.kind {
        case .text(_, let bytesMax):
            .text(field.name.description, bytesMax, "\(field.help.meaning) An empty string clears it.")
        case .flag: .flag(field.name.description, field.help.meaning)
        }
    }

    private static let profile: [RouteMember] = identity + traits + listsAndTokens

    private static let listsAndTokens: [RouteMember] = [
        RouteMember(
            name: "cards", kind: .array(.object(cardEntry)), meaning: "The cards of the last 24 hours, up to 64."),
        RouteMember(
            name: "topic_prefixes", kind: .array(.text(128)), meaning: "Limits which topics `topics` replaces."),
        RouteMember(name: "topics", kind: .array(.text(128)), meaning: "Replaces the topics that the device follows."),
        RouteMember(name: "add_topics", kind: .array(.text(128)), meaning: "Topics to follow as well."),
        RouteMember(name: "remove_topics", kind: .array(.text(128)), meaning: "Topics to stop following."),
        RouteMember(
            name: "end_topics", kind: .array(.text(128)), meaning: "Topics to stop following; their cards end."),
        RouteMember(
            name: "mute_topics", kind: .array(.text(128)), meaning: "Topics whose cards update without alerts."),
        RouteMember(name: "unmute_topics", kind: .array(.text(128)), meaning: "Topics that alert again."),
        .text("start_token", 512, "The push-to-start token, in hexadecimal digits."), type,
        .text("ordinary_token", 512, "The token for ordinary notifications, in hexadecimal digits."),
        .text(
            "fcm_token", FCMToken.sizes.upperBound,
            "An Android device's FCM token or Firebase installation ID. A device that has APNs tokens ignores it, "
                + "unless `os_version` is like `Android 15`."),
        RouteMember(name: "tokens", kind: .array(.object(tokenEntry)), meaning: "Several tokens to register."),
        tokenEnvironment,
    ]

    static let paging: [RouteMember] = [
        .text("cursor", 512, "The `next` of the previous page."),
        .integer("limit", 1...1000, "The page size. Default: 100."),
    ]

    static let devices: [Route] = [
        Route(
            .post, base + "/devices", "Create or change devices; only the given fields change",
            .command("devices", ["action": "update"]), body: .records(profile), backend: .devices("updateDevice")),
        Route(
            .post, base + "/devices/remove", "Sign out a device, or all devices of a user",
            .command("devices", ["action": "remove"]),
            body: .members([
                user, device,
                .flag("end", "Whether the cards are removed. Default: true. Only the app can end one on a channel."),
            ]), backend: .devices("signOut")),
        Route(
            .post, base + "/users/erase", "Permanently erase a user's data", .command("devices", ["action": "erase"]),
            body: .members([.text("user", 128, user.meaning, required: true)]), backend: .devices("eraseUser")),
        Route(
            .get, base + "/devices", "List devices", .command("devices", ["action": "list"]),
            query: [user, device, .text("topic", 128, "Only devices that follow this topic.")] + paging,
            backend: .devices("listDevices")),
        Route(
            .get, base + "/topics/{topic}", "Get the size of a topic", .command("devices", ["action": "topic"]),
            backend: .devices("getTopic")),
    ]

    /// Converts the fields of a token registration to those of a removal, in which only `kind` is required. A token, a
    /// user or a device is enough to select what to remove.
    static func removal(_ members: [RouteMember]) -> [RouteMember] {
        members.map { RouteMember(name: $0.name, kind: $0.kind, meaning: $0.meaning, isRequired: $0.name == "kind") }
    }
}
