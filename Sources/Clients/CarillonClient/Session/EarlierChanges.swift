import LiveActivity
import Wire

/// What the requests before a given one change, as long as they have no result.
///
/// Any request may have to be repeated, so a conflicting one is not sent until the earlier one has its result.
struct EarlierChanges {
    /// The place in which a device's new token replaces its old one. The instance is left out because a missing one
    /// may mean any, and the attributes type because one token may serve all types.
    private struct Place: Hashable {
        var app: String
        var kind: Registration.TokenKind
        var name: Key?
        var user: String
        var device: String
    }

    private var tokens: Set<PushToken> = []
    private var places: Set<Place> = []
    private var names: Set<Key> = []
    private var forgotten: Set<Key> = []

    /// Adds the next request, and returns whether it is free of conflicts with those before it.
    mutating func add(_ message: ProducerMessage) -> Bool {
        switch message {
        case .register(let registration), .unregister(let registration):
            var isFirst = tokens.insert(registration.token).inserted
            if case .register = message, !registration.device.isEmpty {
                let place = Place(
                    app: registration.app, kind: registration.kind, name: registration.target?.name,
                    user: registration.user, device: registration.device)
                if !places.insert(place).inserted { isFirst = false }
            }
            guard let name = registration.target?.name else { return isFirst }
            names.insert(name)
            return isFirst && !forgotten.contains(name)
        case .forget(let forget):
            forgotten.insert(forget.target.name)
            return names.insert(forget.target.name).inserted
        default: return true
        }
    }
}
