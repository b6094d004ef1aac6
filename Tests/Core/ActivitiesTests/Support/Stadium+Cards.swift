import CarillonCoreFixtures
import CarillonDelivery
import LiveActivity
import Wire

@testable import CarillonActivityTypes

/// A stadium whose app identifies and renews its cards.
extension Stadium {
    static let hour: Int64 = 3_600_000
    static let renewalAge: Int64 = 27_000_000

    init(renewAfter age: Int64, staleAfter seconds: Int32? = nil, fans: [DeviceUpdate]) {
        var settings = OwnerSettings(apps: ["shop"])
        settings.cardPolicies[0] = CardPolicy(renewAfterMilliseconds: age)
        if let seconds {
            settings.lifecycles[0] = LifecycleOptions(staleAfterSeconds: seconds, startExpirationSeconds: 1_800)
        }
        self.init(driver: CoreDriver(settings: settings))
        add(fans)
    }

    /// The user and generation of each start, such as `ann2`. That is also the address of the card's update token.
    var cards: [String] { starts.map { "\($0.address)\($0.generation)" }.sorted() }

    func receivers(of text: String) -> [String] {
        Set(arrived.filter { $0.destination.kind == .token && $0.has(text) }.map(\.address)).sorted()
    }

    mutating func report(_ user: String, _ generation: UInt16, end: ActivityEnd? = nil, hasToken: Bool = true) {
        var input = RegisterInput(
            origin: 1, key: CoreDriver.activity(), instance: 1,
            destination: CoreDriver.token(hasToken ? "\(user)\(generation)" : ""), user: Array(user.utf8),
            device: Array("iphone".utf8))
        input.generation = generation
        send(end == nil ? .register(input) : .unregister(input, end: end))
    }

    mutating func listCards(of user: String, _ generations: [UInt16]) {
        var update = DeviceUpdate(name: Self.fan(user).name)
        update.cards = generations.map { ReportedCard(activity: Array("order".utf8), instance: 1, generation: $0) }
        add([update])
    }

    mutating func run(after milliseconds: Int64) {
        wait(milliseconds)
        run()
    }

    mutating func deliver(_ event: PublishInput) {
        publish(event)
        run()
    }
}

extension Stadium.Push {
    var generation: UInt16 {
        let path: [String] = ["aps", "attributes", "carillon", "generation"]
        return UInt16(String(decoding: path.reduce(item.payload) { RawObject($0)?[$1] ?? [] }, as: UTF8.self)) ?? 0
    }

    var isSilentStart: Bool { has(#""alert":{"title":"","body":""}"#) && !has("sound") && !item.quiet }
}
