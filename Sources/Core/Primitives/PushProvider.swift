/// The service that delivers a push. Rules should test its properties, such as `deduplicates`, instead of comparing it
/// with a case.
@usableFromInline package enum PushProvider: UInt8, CaseIterable, Hashable, Sendable {
    case apns, fcm

    package var platform: String { self == .apns ? "ios" : "android" }

    /// Whether a device becomes a subscriber of the activity as soon as the provider accepts its start. Otherwise the
    /// app must register an update token.
    @inlinable package var subscribesAtStart: Bool { self == .fcm }
    /// Whether the phone orders messages, drops repeated ones and keeps one card for an activity. Any message can then
    /// be sent again, with its alert and an old timestamp.
    @inlinable package var deduplicates: Bool { self == .fcm }
    /// Whether the phone's operating system ends a card after eight hours.
    @inlinable package var limitsCardLifetime: Bool { self == .apns }
    /// Whether the provider stores only one push for an offline phone, so that one card's push displaces another's.
    package var storesOnePush: Bool { self == .apns }
    @inlinable package var hasChannels: Bool { self == .apns }
}

/// One value for each provider.
@usableFromInline package struct ByProvider<Value> {
    @usableFromInline var apns: Value
    @usableFromInline var fcm: Value

    @inlinable package init(_ make: (PushProvider) -> Value) {
        apns = make(.apns)
        fcm = make(.fcm)
    }

    @inlinable package subscript(provider: PushProvider) -> Value {
        get { provider == .apns ? apns : fcm }
        _modify { if provider == .apns { yield &apns } else { yield &fcm } }
    }
}
