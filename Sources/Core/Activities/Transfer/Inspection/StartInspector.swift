import CarillonActivityTypes
import CarillonCards
import CarillonDelivery
import CarillonDevices
import CarillonEvents
import CarillonKeys
import CarillonPrimitives

/// The attributes type of a start, and the different ones that a device has push-to-start tokens for.
package struct TypeMismatch: Hashable, Sendable {
    package var started: [UInt8]
    package var registered: [[UInt8]]
    /// How many devices are known to have only tokens of other types.
    package var deviceCount: Int = 1
}

/// Finds in the published starts what the devices' records do not show: a cancelled start, a recipient that is not
/// registered, and an attributes type that no token has.
struct StartInspector {
    /// A start, and a device or user that it is for.
    struct Match {
        let keyState: KeyState
        let name: DeviceName
        /// When the start was cancelled; nil if it was not.
        let cancelledAt: WallTime?
    }

    /// Most starts, topics and recipients that one query compares.
    private static let effortMax: Int = 200_000
    private static let matchesMax: Int = 32
    /// How many of an activity's starts, and of its devices without a token, are examined for a `TypeMismatch`.
    private static let sampleMax: (starts: Int, devices: Int) = (64, 1_000)

    let table: DeviceTable
    let cards: CardLayer

    /// The starts that name these devices but give them no card: cancelled ones, and those that leave it to the app.
    func cardlessStarts(for devices: [DeviceName], among activities: [KeyState]) -> [Match] {
        guard !devices.isEmpty else { return [] }
        return matches(among: activities, comparisons: devices.count) { keyState, start in
            guard start.cancelledAt != nil || start.startsNoCards && !keyState.hasEnded else { return [] }
            return devices.filter {
                $0.app == keyState.account.app && includes($0, start.targets) && table.isServed($0, by: keyState)
            }
        }
    }

    /// The starts that name a user or device of which the registry has nothing.
    func starts(forUnregistered text: [UInt8], among activities: [KeyState]) -> [Match] {
        matches(among: activities, comparisons: 1) { keyState, start in
            start.targets.recipients.filter { $0.user == text || $0.device == text }
                .map { DeviceName(app: keyState.account.app, user: $0.user, device: $0.device) }
                .filter { table.devices(matching: $0).allSatisfy { table.slot(of: $0) == nil } }
        }
    }

    /// Whether devices got no start because their push-to-start tokens are for another attributes type. It examines a
    /// sample, and returns the first mismatch with the number found; nil if there is none.
    func typeMismatch(in keyState: KeyState) -> TypeMismatch? {
        let types: [[UInt8]] = attributesTypes(of: keyState)
        let tokenless = cards.queries.starts(of: keyState).prefix(20 * Self.sampleMax.devices).lazy.filter {
            $0.state == .tokenless
        }
        let found: [TypeMismatch] = tokenless.prefix(Self.sampleMax.devices).compactMap { mismatch(types, $0.name) }
        return found.first.map {
            TypeMismatch(started: $0.started, registered: $0.registered, deviceCount: found.count)
        }
    }

    func typeMismatch(of device: DeviceName, in keyState: KeyState) -> TypeMismatch? {
        mismatch(attributesTypes(of: keyState), device)
    }

    private func attributesTypes(of keyState: KeyState) -> [[UInt8]] {
        cards.queries.requests(of: keyState, atMost: Self.sampleMax.starts).filter { $0.cancelledAt == nil }
            .map(\.attributesType)
    }

    private func mismatch(_ types: [[UInt8]], _ device: DeviceName) -> TypeMismatch? {
        let registered: [[UInt8]] = table.tokens(of: device).filter { $0.destination.kind == .startToken }
            .map(\.attributesType)
        guard let started = types.first, !registered.isEmpty,
            !registered.contains(where: { $0 == DeviceToken.anyType || types.contains($0) })
        else { return nil }
        return TypeMismatch(started: started, registered: registered)
    }

    private func includes(_ device: DeviceName, _ targets: StartTargets) -> Bool {
        targets.recipients.contains { $0.includes(device) } || table.follows(device, anyOf: targets.topics)
    }

    /// Collects matches within `effortMax`. `names` returns the devices or users that a start matches, and scans the
    /// start's audience `comparisons` times to do so.
    private func matches(
        among activities: [KeyState], comparisons: Int, names: (KeyState, CardQueries.Request) -> [DeviceName]
    ) -> [Match] {
        var found: [Match] = []
        var left: Int = Self.effortMax
        for keyState in activities {
            for start in cards.queries.requests(of: keyState, atMost: max(0, left)) {
                guard left > 0, found.count < Self.matchesMax else { return found }
                left -= 1 + comparisons * (start.targets.topics.count + start.targets.recipients.count)
                found += names(keyState, start).prefix(Self.matchesMax).map {
                    Match(keyState: keyState, name: $0, cancelledAt: start.cancelledAt)
                }
            }
        }
        return found
    }
}
